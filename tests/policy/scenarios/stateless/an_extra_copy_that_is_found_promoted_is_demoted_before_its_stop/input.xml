<!-- A demotion after the stop would record the copy as active again. -->
<cib validate-with="pacemaker-3.9" crm_feature_set="3.16.1" admin_epoch="0" epoch="1" num_updates="36" have-quorum="1" dc-uuid="1">
  <configuration>
    <crm_config>
      <cluster_property_set id="options">
        <nvpair id="options-stonith-enabled" name="stonith-enabled" value="true"/>
        <nvpair id="options-placement-strategy" name="placement-strategy" value="minimal"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="n1">
        <utilization id="capacity-1">
          <nvpair id="capacity-1-cpu" name="cpu" value="6"/>
        </utilization>
      </node>
      <node id="2" uname="n2">
        <instance_attributes id="node-2">
          <nvpair id="node-2-rack" name="rack" value="b"/>
        </instance_attributes>
        <utilization id="capacity-2">
          <nvpair id="capacity-2-cpu" name="cpu" value="3"/>
        </utilization>
      </node>
      <node id="3" uname="n3">
        <utilization id="capacity-3">
          <nvpair id="capacity-3-cpu" name="cpu" value="3"/>
        </utilization>
      </node>
    </nodes>
    <resources>
      <primitive id="fencer0" class="stonith" type="fence_test"/>
      <primitive id="p0" class="ocf" provider="test" type="Agent">
        <meta_attributes id="p0-meta">
          <nvpair id="p0-meta-stateless" name="stateless" value="true"/>
        </meta_attributes>
        <utilization id="p0-use">
          <nvpair id="p0-use-cpu" name="cpu" value="2"/>
        </utilization>
      </primitive>
    </resources>
    <constraints>
      <rsc_order id="k0" first="c1" then="p4" kind="Optional" first-action="promote"/>
    </constraints>
  </configuration>
  <status>
    <node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member">
      <transient_attributes id="1">
        <instance_attributes id="status-1">
          <nvpair id="status-1-master-c1-b" name="master-c1-b" value="-1"/>
        </instance_attributes>
      </transient_attributes>
      <lrm id="1">
        <lrm_resources>
          <lrm_resource id="fencer0" class="stonith" type="fence_test">
            <lrm_rsc_op id="fencer0_last_1" operation_key="fencer0_start_0" operation="start" crm_feature_set="3.16.1" transition-key="1:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" transition-magic="0:0;1:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" call-id="1" rc-code="0" op-status="0" interval="0" last-rc-change="1699990000"/>
            <lrm_rsc_op id="fencer0_last_0" operation_key="fencer0_start_0" operation="start" crm_feature_set="3.16.1" transition-key="3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" on_node="n1" call-id="3" rc-code="0" op-status="0" interval="0" last-rc-change="1700000001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="p0" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="p0_last_0" operation_key="p0_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" on_node="n1" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1700000002" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="2" uname="n2" in_ccm="true" crmd="online" join="member" expected="member">
      <transient_attributes id="2">
        <instance_attributes id="status-2">
          <nvpair id="status-2-master-c1-a" name="master-c1-a" value="100"/>
          <nvpair id="status-2-master-c1-b" name="master-c1-b" value="100"/>
          <nvpair id="status-2-fail-count-p0.start_0" name="fail-count-p0#start_0" value="3"/>
          <nvpair id="status-2-last-failure-p0.start_0" name="last-failure-p0#start_0" value="1699999990"/>
        </instance_attributes>
      </transient_attributes>
      <lrm id="2">
        <lrm_resources>
          <lrm_resource id="fencer0" class="stonith" type="fence_test">
            <lrm_rsc_op id="fencer0_last_failure_0" operation_key="fencer0_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="8:1:7:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" transition-magic="4:0;8:1:7:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" call-id="11" rc-code="0" op-status="4" interval="0" last-rc-change="1699990000"/>
            <lrm_rsc_op id="fencer0_last_0" operation_key="fencer0_stop_0" operation="stop" crm_feature_set="3.16.1" transition-key="12:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;12:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" on_node="n2" call-id="12" rc-code="0" op-status="0" interval="0" last-rc-change="1700000001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="p0" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="p0_last_0" operation_key="p0_stop_0" operation="stop" crm_feature_set="3.16.1" transition-key="977:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;977:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" on_node="n2" call-id="977" rc-code="0" op-status="0" interval="0" last-rc-change="1700000002" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="p0_last_failure_0" operation_key="p0_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" on_node="n2" call-id="976" rc-code="7" op-status="4" interval="0" last-rc-change="1700000001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="3" uname="n3" in_ccm="true" crmd="online" join="member" expected="member">
      <transient_attributes id="3">
        <instance_attributes id="status-3">
          <nvpair id="status-3-master-c1-a" name="master-c1-a" value="5"/>
          <nvpair id="status-3-master-c1-b" name="master-c1-b" value="10"/>
          <nvpair id="status-3-fail-count-p0.monitor_0" name="fail-count-p0#monitor_0" value="INFINITY"/>
          <nvpair id="status-3-last-failure-p0.monitor_0" name="last-failure-p0#monitor_0" value="1699999990"/>
        </instance_attributes>
      </transient_attributes>
      <lrm id="3">
        <lrm_resources>
          <lrm_resource id="fencer0" class="stonith" type="fence_test">
            <lrm_rsc_op id="fencer0_last_16" operation_key="fencer0_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="16:1:7:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" transition-magic="0:7;16:1:7:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" call-id="21" rc-code="7" op-status="0" interval="0" last-rc-change="1699990000"/>
          </lrm_resource>
          <lrm_resource id="p0" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="p0_last_0" operation_key="p0_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:7;1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" on_node="n3" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1700000001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="p0_last_failure_0" operation_key="p0_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:7;1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" on_node="n3" call-id="941" rc-code="8" op-status="4" interval="0" last-rc-change="1700000001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
