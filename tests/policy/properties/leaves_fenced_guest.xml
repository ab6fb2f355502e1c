<!-- The monitor on the guest has failed with on-fail=fence, and has reached the migration threshold. -->
<cib validate-with="pacemaker-3.9" crm_feature_set="3.16.1" admin_epoch="0" epoch="1" num_updates="83" have-quorum="1" dc-uuid="1">
  <configuration>
    <crm_config>
      <cluster_property_set id="options">
        <nvpair id="options-stonith-enabled" name="stonith-enabled" value="true"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="n1">
        </node>
      <node id="2" uname="n2">
        <instance_attributes id="node-2">
          <nvpair id="node-2-rack" name="rack" value="a"/>
        </instance_attributes>
      </node>
      <node id="4" uname="n4"/>
    </nodes>
    <resources>
      <primitive id="fencer0" class="stonith" type="fence_test"/>
      <primitive id="vm" class="ocf" provider="test" type="Agent">
        <meta_attributes id="vm-meta">
          <nvpair id="vm-meta-remote-node" name="remote-node" value="guest"/>
          <nvpair id="vm-meta-migration-threshold" name="migration-threshold" value="INFINITY"/>
        </meta_attributes>
      </primitive>
      <group id="g2">
        <primitive id="g2-0" class="ocf" provider="test" type="Agent">
          <meta_attributes id="g2-0-meta">
            <nvpair id="g2-0-meta-resource-stickiness" name="resource-stickiness" value="1"/>
            <nvpair id="g2-0-meta-migration-threshold" name="migration-threshold" value="3"/>
            <nvpair id="g2-0-meta-multiple-active" name="multiple-active" value="stop_only"/>
            <nvpair id="g2-0-meta-allow-migrate" name="allow-migrate" value="true"/>
          </meta_attributes>
          <operations>
            <op id="g2-0-monitor-10s" name="monitor" interval="10s" on-fail="fence"/>
          </operations>
        </primitive>
      </group>
    </resources>
    <constraints/>
  </configuration>
  <status>
    <node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="1">
        <lrm_resources>
          <lrm_resource id="fencer0" class="stonith" type="fence_test">
            <lrm_rsc_op id="fencer0_last_0" operation_key="fencer0_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:7;1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" on_node="n1" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1700000001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="vm" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="vm_last_0" operation_key="vm_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" on_node="n1" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1700000001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="g2-0" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="g2-0_last_0" operation_key="g2-0_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:7;1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" on_node="n1" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1700000001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="guest" class="ocf" provider="pacemaker" type="remote">
            <lrm_rsc_op id="guest_last_0" operation_key="guest_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" on_node="n1" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1700000001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="guest_monitor_30000" operation_key="guest_monitor_30000" operation="monitor" crm_feature_set="3.16.1" transition-key="3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" on_node="n1" call-id="3" rc-code="0" op-status="0" interval="30000" last-rc-change="1700000001" op-digest="02a5bcf940fc8d3239701acb11438d6a"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="2" uname="n2" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="2">
        <lrm_resources>
          <lrm_resource id="fencer0" class="stonith" type="fence_test">
            <lrm_rsc_op id="fencer0_last_0" operation_key="fencer0_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" on_node="n2" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1700000001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="vm" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="vm_last_0" operation_key="vm_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:7;1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" on_node="n2" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1700000001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="g2-0" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="g2-0_last_0" operation_key="g2-0_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:7;1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" on_node="n2" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1700000001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="guest" class="ocf" provider="pacemaker" type="remote">
            <lrm_rsc_op id="guest_last_0" operation_key="guest_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:7;1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" on_node="n2" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1700000001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="4" uname="n4" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="4">
        <lrm_resources>
          <lrm_resource id="fencer0" class="stonith" type="fence_test">
            <lrm_rsc_op id="fencer0_last_0" operation_key="fencer0_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:7;1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" on_node="n4" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1700000001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="vm" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="vm_last_0" operation_key="vm_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:7;1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" on_node="n4" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1700000001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="g2-0" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="g2-0_last_0" operation_key="g2-0_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:7;1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" on_node="n4" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1700000001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="guest" class="ocf" provider="pacemaker" type="remote">
            <lrm_rsc_op id="guest_last_0" operation_key="guest_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:7;1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" on_node="n4" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1700000001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="guest" uname="guest">
      <lrm id="guest">
        <lrm_resources>
          <lrm_resource id="g2-0" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="g2-0_last_0" operation_key="g2-0_start_0" operation="start" crm_feature_set="3.16.1" transition-key="1:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;1:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" on_node="guest" call-id="1" rc-code="0" op-status="0" interval="0" last-rc-change="1700000001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="g2-0_monitor_10000" operation_key="g2-0_monitor_10000" operation="monitor" crm_feature_set="3.16.1" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" on_node="guest" call-id="2" rc-code="0" op-status="0" interval="10000" last-rc-change="1700000001" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
            <lrm_rsc_op id="g2-0_last_failure_0" operation_key="g2-0_monitor_10000" operation="monitor" crm_feature_set="3.16.1" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" on_node="guest" call-id="937" rc-code="1" op-status="4" interval="10000" last-rc-change="1700000001" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
      <transient_attributes id="guest">
        <instance_attributes id="status-guest">
          <nvpair id="status-guest-fail-count-g2-0.monitor_10000" name="fail-count-g2-0#monitor_10000" value="3"/>
          <nvpair id="status-guest-last-failure-g2-0.monitor_10000" name="last-failure-g2-0#monitor_10000" value="1699999990"/>
        </instance_attributes>
      </transient_attributes>
    </node_state>
  </status>
</cib>
