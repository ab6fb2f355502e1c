<!-- The machine is also active on n3, which cannot be fenced without quorum. Nothing can be probed in the guest. -->
<cib validate-with="pacemaker-3.9" crm_feature_set="3.16.1" admin_epoch="0" epoch="1" num_updates="0" have-quorum="0" dc-uuid="1">
  <configuration>
    <crm_config>
      <cluster_property_set id="options">
        <nvpair id="options-stonith-enabled" name="stonith-enabled" value="true"/>
        <nvpair id="options-enable-startup-probes" name="enable-startup-probes" value="true"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="n1"/>
      <node id="2" uname="n2">
        <instance_attributes id="node-2">
          <nvpair id="node-2-rack" name="rack" value="b"/>
        </instance_attributes>
      </node>
      <node id="3" uname="n3">
        <utilization id="capacity-3">
          <nvpair id="capacity-3-cpu" name="cpu" value="4"/>
        </utilization>
      </node>
      <node id="4" uname="n4">
        <instance_attributes id="node-4">
          <nvpair id="node-4-rack" name="rack" value="b"/>
        </instance_attributes>
        <utilization id="capacity-4">
          <nvpair id="capacity-4-cpu" name="cpu" value="6"/>
        </utilization>
      </node>
    </nodes>
    <resources>
      <primitive id="fencer0" class="stonith" type="fence_test"/>
      <primitive id="vm" class="ocf" provider="test" type="Agent">
        <meta_attributes id="vm-meta">
          <nvpair id="vm-meta-remote-node" name="remote-node" value="guest"/>
          <nvpair id="vm-meta-resource-stickiness" name="resource-stickiness" value="1"/>
          <nvpair id="vm-meta-allow-migrate" name="allow-migrate" value="true"/>
        </meta_attributes>
        <operations>
          <op id="vm-monitor-10s" name="monitor" interval="10s"/>
        </operations>
      </primitive>
      <primitive id="unrelated" class="ocf" provider="test" type="Agent">
        <meta_attributes id="um">
          <nvpair id="u1" name="target-role" value="Stopped"/>
          <nvpair id="u2" name="requires" value="nothing"/>
        </meta_attributes>
      </primitive>
    </resources>
    <constraints/>
  </configuration>
  <status>
    <node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member">
      <transient_attributes id="1">
        <instance_attributes id="status-1">
          <nvpair id="status-1-terminate" name="terminate" value="true"/>
        </instance_attributes>
      </transient_attributes>
      <lrm id="1">
        <lrm_resources>
          <lrm_resource id="fencer0" class="stonith" type="fence_test">
            <lrm_rsc_op id="fencer0_last_2" operation_key="fencer0_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" transition-magic="0:0;2:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1699999900"/>
            <lrm_rsc_op id="fencer0_last_1" operation_key="fencer0_stop_0" operation="stop" crm_feature_set="3.16.1" transition-key="1:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" transition-magic="0:0;1:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" call-id="1" rc-code="0" op-status="0" interval="0" last-rc-change="1699990000"/>
          </lrm_resource>
          <lrm_resource id="vm" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="vm_last_3" operation_key="vm_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="3:1:7:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" transition-magic="0:7;3:1:7:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" call-id="3" rc-code="7" op-status="0" interval="0" last-rc-change="1699999900"/>
          </lrm_resource>
          <lrm_resource id="guest" class="ocf" provider="pacemaker" type="remote">
            <lrm_rsc_op id="guest_last_4" operation_key="guest_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="4:1:7:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" transition-magic="0:7;4:1:7:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" call-id="4" rc-code="7" op-status="0" interval="0" last-rc-change="1699999990"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="2" uname="n2" in_ccm="true" crmd="online" join="member" expected="member">
      <transient_attributes id="2"/>
      <lrm id="2">
        <lrm_resources>
          <lrm_resource id="fencer0" class="stonith" type="fence_test">
            <lrm_rsc_op id="fencer0_last_7" operation_key="fencer0_start_0" operation="start" crm_feature_set="3.16.1" transition-key="7:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" transition-magic="0:0;7:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" call-id="7" rc-code="0" op-status="0" interval="0" last-rc-change="1699990000"/>
          </lrm_resource>
          <lrm_resource id="vm" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="vm_last_8" operation_key="vm_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="8:1:7:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" transition-magic="0:7;8:1:7:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" call-id="8" rc-code="7" op-status="0" interval="0" last-rc-change="1699990000"/>
          </lrm_resource>
          <lrm_resource id="guest" class="ocf" provider="pacemaker" type="remote">
            <lrm_rsc_op id="guest_last_9" operation_key="guest_start_0" operation="start" crm_feature_set="3.16.1" transition-key="9:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" transition-magic="0:0;9:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" call-id="9" rc-code="0" op-status="0" interval="0" last-rc-change="1699999900"/>
            <lrm_rsc_op id="guest_monitor_10000" operation_key="guest_monitor_10000" operation="monitor" crm_feature_set="3.16.1" transition-key="9:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" transition-magic="0:0;9:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" call-id="10" rc-code="0" op-status="0" interval="10000" last-rc-change="1699999900"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="3" uname="n3" in_ccm="false" crmd="offline" join="down" expected="member">
      <transient_attributes id="3">
        <instance_attributes id="status-3">
          <nvpair id="status-3-shutdown" name="shutdown" value="1699999000"/>
        </instance_attributes>
      </transient_attributes>
      <lrm id="3">
        <lrm_resources>
          <lrm_resource id="vm" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="vm_last_12" operation_key="vm_start_0" operation="start" crm_feature_set="3.16.1" transition-key="12:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" transition-magic="0:0;12:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" call-id="13" rc-code="0" op-status="0" interval="0" last-rc-change="1699999990"/>
          </lrm_resource>
          <lrm_resource id="guest" class="ocf" provider="pacemaker" type="remote">
            <lrm_rsc_op id="guest_last_13" operation_key="guest_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="13:1:7:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" transition-magic="0:7;13:1:7:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" call-id="14" rc-code="7" op-status="0" interval="0" last-rc-change="1699990000"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="4" uname="n4" in_ccm="true" crmd="online" join="member" expected="member">
      <transient_attributes id="4">
        <instance_attributes id="status-4">
          <nvpair id="status-4-.node-unfenced" name="#node-unfenced" value="1699999000"/>
        </instance_attributes>
      </transient_attributes>
      <lrm id="4">
        <lrm_resources>
          <lrm_resource id="fencer0" class="stonith" type="fence_test">
            <lrm_rsc_op id="fencer0_last_17" operation_key="fencer0_start_0" operation="start" crm_feature_set="3.16.1" transition-key="17:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" transition-magic="0:0;17:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" call-id="19" rc-code="0" op-status="0" interval="0" last-rc-change="1699999990"/>
            <lrm_rsc_op id="fencer0_last_16" operation_key="fencer0_stop_0" operation="stop" crm_feature_set="3.16.1" transition-key="16:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" transition-magic="0:0;16:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" call-id="18" rc-code="0" op-status="0" interval="0" last-rc-change="1699990000" op-digest="00000000000000000000000000000000"/>
          </lrm_resource>
          <lrm_resource id="vm" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="vm_last_19" operation_key="vm_start_0" operation="start" crm_feature_set="3.16.1" transition-key="19:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" transition-magic="0:0;19:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" call-id="21" rc-code="0" op-status="0" interval="0" last-rc-change="1699999990"/>
            <lrm_rsc_op id="vm_last_18" operation_key="vm_migrate_to_0" operation="migrate_to" crm_feature_set="3.16.1" transition-key="18:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" transition-magic="0:0;18:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" call-id="20" rc-code="0" op-status="0" interval="0" last-rc-change="1699999990" migrate_source="n4" migrate_target="n4"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="guest" uname="guest" remote_node="true">
      <transient_attributes id="guest"/>
      <lrm id="guest">
        <lrm_resources>
          <lrm_resource id="fencer0" class="stonith" type="fence_test">
            <lrm_rsc_op id="fencer0_last_22" operation_key="fencer0_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="22:1:7:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" transition-magic="0:7;22:1:7:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" call-id="25" rc-code="7" op-status="0" interval="0" last-rc-change="1699999900"/>
          </lrm_resource>
          <lrm_resource id="vm" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="vm_last_23" operation_key="vm_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="23:1:7:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" transition-magic="0:7;23:1:7:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" call-id="26" rc-code="7" op-status="0" interval="0" last-rc-change="1699990000"/>
          </lrm_resource>
          <lrm_resource id="guest" class="ocf" provider="pacemaker" type="remote">
            <lrm_rsc_op id="guest_last_24" operation_key="guest_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="24:1:7:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" transition-magic="0:7;24:1:7:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" call-id="27" rc-code="7" op-status="0" interval="0" last-rc-change="1699990000"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
