<!-- Alpha names no RAM, so it has none. -->
<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0" have-quorum="1" dc-uuid="alpha">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="o-stonith-enabled" name="stonith-enabled" value="false"/>
        <nvpair id="o-placement-strategy" name="placement-strategy" value="utilization"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="alpha" uname="alpha">
        <utilization id="u-alpha">
          <nvpair id="u-alpha-cpu" name="cpu" value="8"/>
        </utilization>
      </node>
      <node id="beta" uname="beta">
        <utilization id="u-beta">
          <nvpair id="u-beta-ram" name="ram" value="4"/>
        </utilization>
      </node>
    </nodes>
    <resources>
      <primitive id="web" class="ocf" provider="test" type="Agent">
        <utilization id="web-u">
          <nvpair id="web-u-ram" name="ram" value="1"/>
        </utilization>
      </primitive>
    </resources>
    <constraints>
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
