<!-- The pair fits on beta only, although its first part would fit on alpha. -->
<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0" have-quorum="1" crm_feature_set="3.16.1" dc-uuid="alpha">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="cib-bootstrap-options-stonith-enabled" name="stonith-enabled" value="false"/>
        <nvpair id="cib-bootstrap-options-placement-strategy" name="placement-strategy" value="utilization"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="alpha" uname="alpha">
        <utilization id="u-alpha">
          <nvpair id="u-alpha-ram" name="ram" value="10"/>
        </utilization>
      </node>
      <node id="beta" uname="beta">
        <utilization id="u-beta">
          <nvpair id="u-beta-ram" name="ram" value="20"/>
        </utilization>
      </node>
    </nodes>
    <resources>
      <primitive id="db" class="ocf" provider="test" type="Agent">
        <utilization id="db-util">
          <nvpair id="db-util-ram" name="ram" value="8"/>
        </utilization>
      </primitive>
      <primitive id="web" class="ocf" provider="test" type="Agent">
        <utilization id="web-util">
          <nvpair id="web-util-ram" name="ram" value="8"/>
        </utilization>
      </primitive>
    </resources>
    <constraints>
      <rsc_colocation id="together" rsc="web" with-rsc="db" score="INFINITY"/>
    </constraints>
  </configuration>
  <status>
    <node_state id="alpha" uname="alpha" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="alpha">
        <lrm_resources>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="beta" uname="beta" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="beta">
        <lrm_resources>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
