<!-- p2 runs on n2, and its start is pending on n3, which has not finished joining. -->
<cib validate-with="pacemaker-3.9" crm_feature_set="3.16.1" admin_epoch="0" epoch="1" num_updates="21" have-quorum="1" dc-uuid="1">
  <configuration>
    <crm_config>
      <cluster_property_set id="options">
        <nvpair id="options-stonith-enabled" name="stonith-enabled" value="true"/>
        <nvpair id="options-start-failure-is-fatal" name="start-failure-is-fatal" value="false"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="n1">
        <instance_attributes id="node-1">
          <nvpair id="node-1-rack" name="rack" value="a"/>
        </instance_attributes>
      </node>
      <node id="2" uname="n2"/>
      <node id="3" uname="n3">
        </node>
    </nodes>
    <resources>
      <primitive id="fencer0" class="stonith" type="fence_test"/>
      <primitive id="p2" class="ocf" provider="test" type="Agent">
        <meta_attributes id="p2-meta">
          <nvpair id="p2-meta-multiple-active" name="multiple-active" value="stop_unexpected"/>
          <nvpair id="p2-meta-requires" name="requires" value="quorum"/>
          <nvpair id="p2-meta-stateless" name="stateless" value="true"/>
        </meta_attributes>
        <operations>
          <op id="p2-stop-0" name="stop" interval="0" on-fail="block"/>
        </operations>
      </primitive>
    </resources>
    <constraints>
      </constraints>
  </configuration>
  <status>
    <node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="1">
        <lrm_resources>
          <lrm_resource id="fencer0" class="stonith" type="fence_test">
            <lrm_rsc_op id="fencer0_last_0" operation_key="fencer0_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" on_node="n1" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1700000001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="p2" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="p2_last_0" operation_key="p2_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:7;1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" on_node="n1" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1700000001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="2" uname="n2" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="2">
        <lrm_resources>
          <lrm_resource id="fencer0" class="stonith" type="fence_test">
            <lrm_rsc_op id="fencer0_last_0" operation_key="fencer0_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:7;1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" on_node="n2" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1700000001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="p2" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="p2_last_0" operation_key="p2_start_0" operation="start" crm_feature_set="3.16.1" transition-key="932:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;932:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" on_node="n2" call-id="932" rc-code="0" op-status="0" interval="0" last-rc-change="1700000007" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="p2_last_failure_0" operation_key="p2_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:7;1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" on_node="n2" call-id="926" rc-code="1" op-status="4" interval="0" last-rc-change="1700000001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="3" uname="n3" in_ccm="true" crmd="online" join="pending" expected="member">
      <lrm id="3">
        <lrm_resources>
          <lrm_resource id="fencer0" class="stonith" type="fence_test">
            <lrm_rsc_op id="fencer0_last_0" operation_key="fencer0_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:7;1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" on_node="n3" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1700000001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="p2" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="p2_last_0" operation_key="p2_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" on_node="n3" call-id="-1" rc-code="193" op-status="-1" interval="0" last-rc-change="1700000001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
