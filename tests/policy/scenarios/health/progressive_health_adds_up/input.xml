<!-- Base, yellow and green are added for each node. -->
<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0" have-quorum="1" crm_feature_set="3.16.1" dc-uuid="alpha">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="cib-bootstrap-options-stonith-enabled" name="stonith-enabled" value="false"/>
        <nvpair id="cib-bootstrap-options-node-health-strategy" name="node-health-strategy" value="progressive"/>
        <nvpair id="cib-bootstrap-options-node-health-base" name="node-health-base" value="100"/>
        <nvpair id="cib-bootstrap-options-node-health-yellow" name="node-health-yellow" value="-75"/>
        <nvpair id="cib-bootstrap-options-node-health-green" name="node-health-green" value="10"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="alpha" uname="alpha"/>
      <node id="beta" uname="beta"/>
    </nodes>
    <resources>
      <primitive id="web" class="ocf" provider="test" type="Agent"/>
    </resources>
    <constraints>
    </constraints>
  </configuration>
  <status>
    <node_state id="alpha" uname="alpha" in_ccm="true" crmd="online" join="member" expected="member">
      <transient_attributes id="alpha">
        <instance_attributes id="t-alpha">
          <nvpair id="t-alpha-_health-disk" name="#health-disk" value="yellow"/>
          <nvpair id="t-alpha-_health-fan" name="#health-fan" value="green"/>
        </instance_attributes>
      </transient_attributes>
      <lrm id="alpha">
        <lrm_resources>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="beta" uname="beta" in_ccm="true" crmd="online" join="member" expected="member">
      <transient_attributes id="beta">
        <instance_attributes id="t-beta">
          <nvpair id="t-beta-_health-disk" name="#health-disk" value="green"/>
        </instance_attributes>
      </transient_attributes>
      <lrm id="beta">
        <lrm_resources>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
