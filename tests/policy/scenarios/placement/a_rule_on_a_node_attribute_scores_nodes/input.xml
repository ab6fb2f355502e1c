<!-- A rule gives its score to nodes whose attribute matches. -->
<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0" have-quorum="1" dc-uuid="alpha">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="o-stonith_enabled" name="stonith-enabled" value="false"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="alpha" uname="alpha">
        <instance_attributes id="n-alpha">
          <nvpair id="n-alpha-0" name="rack" value="one"/>
        </instance_attributes>
      </node>
      <node id="beta" uname="beta">
        <instance_attributes id="n-beta">
          <nvpair id="n-beta-0" name="rack" value="two"/>
        </instance_attributes>
      </node>
    </nodes>
    <resources>
      <primitive id="web" class="ocf" provider="test" type="Agent">
      </primitive>
    </resources>
    <constraints>
      <rsc_location id="l" rsc="web"><rule id="r" score="200"><expression id="e" attribute="rack" operation="eq" value="two"/></rule></rsc_location>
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
