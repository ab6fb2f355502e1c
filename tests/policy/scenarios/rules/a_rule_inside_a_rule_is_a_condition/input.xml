<!-- Both the inner rule and the condition beside it must hold. -->
<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0" have-quorum="1" crm_feature_set="3.16.1" dc-uuid="alpha">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="cib-bootstrap-options-stonith-enabled" name="stonith-enabled" value="false"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="alpha" uname="alpha">
        <instance_attributes id="n-alpha">
          <nvpair id="n-alpha-ssd" name="ssd" value="yes"/>
        </instance_attributes>
      </node>
      <node id="beta" uname="beta">
        <instance_attributes id="n-beta">
          <nvpair id="n-beta-ssd" name="ssd" value="yes"/>
          <nvpair id="n-beta-ram" name="ram" value="big"/>
        </instance_attributes>
      </node>
    </nodes>
    <resources>
      <primitive id="web" class="ocf" provider="test" type="Agent"/>
    </resources>
    <constraints>
      <rsc_location id="where" rsc="web"><rule id="r" score="33"><expression id="e" attribute="ssd" operation="defined"/><rule id="s" boolean-op="or"><expression id="f" attribute="ram" operation="eq" value="big"/><expression id="g" attribute="cpu" operation="defined"/></rule></rule></rsc_location>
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
