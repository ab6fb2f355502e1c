<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" epoch="3" num_updates="0" admin_epoch="0" have-quorum="1" dc-uuid="1">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="cib-bootstrap-options-have-watchdog" name="have-watchdog" value="true"/>
        <nvpair id="cib-bootstrap-options-dc-version" name="dc-version" value="2.1.5-a3f44794f94"/>
        <nvpair id="cib-bootstrap-options-cluster-infrastructure" name="cluster-infrastructure" value="corosync"/>
      </cluster_property_set>
      <cluster_property_set id="drawn">
        <nvpair id="drawn-stonith-watchdog-timeout" name="stonith-watchdog-timeout" value="10s"/>
        <nvpair id="drawn-no-quorum-policy" name="no-quorum-policy" value="freeze"/>
        <nvpair id="drawn-start-failure-is-fatal" name="start-failure-is-fatal" value="false"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="node1">
        <instance_attributes id="nodes-1">
          <nvpair id="nodes-1-standby" name="standby" value="on"/>
        </instance_attributes>
      </node>
      <node id="2" uname="node2"/>
      <node id="3" uname="node3"/>
    </nodes>
    <resources>
      <primitive id="r1" class="ocf" provider="sim" type="Service">
        <meta_attributes id="r1-meta">
          <nvpair id="r1-meta-allow-migrate" name="allow-migrate" value="true"/>
        </meta_attributes>
        <operations>
          <op id="r1-monitor" name="monitor" timeout="15s" interval="10s"/>
        </operations>
      </primitive>
      <clone id="r2">
        <meta_attributes id="r2-meta">
          <nvpair id="r2-meta-clone-max" name="clone-max" value="2"/>
          <nvpair id="r2-meta-notify" name="notify" value="true"/>
          <nvpair id="r2-meta-interleave" name="interleave" value="true"/>
        </meta_attributes>
        <primitive id="r2a" class="ocf" provider="sim" type="Service">
          <operations>
            <op id="r2a-monitor" name="monitor" timeout="15s" interval="10s"/>
          </operations>
        </primitive>
      </clone>
      <primitive id="r3" class="ocf" provider="sim" type="Service">
        <meta_attributes id="r3-meta">
          <nvpair id="r3-meta-allow-migrate" name="allow-migrate" value="true"/>
        </meta_attributes>
        <operations>
          <op id="r3-monitor" name="monitor" timeout="15s" interval="10s"/>
        </operations>
      </primitive>
      <primitive id="r4" class="ocf" provider="sim" type="Service">
        <operations>
          <op id="r4-monitor" name="monitor" timeout="15s" interval="10s"/>
        </operations>
      </primitive>
      <primitive id="r5" class="ocf" provider="sim" type="Service">
        <meta_attributes id="r5-meta">
          <nvpair id="r5-meta-remote-node" name="remote-node" value="guest1"/>
        </meta_attributes>
        <operations>
          <op id="r5-monitor" name="monitor" timeout="15s" interval="10s"/>
        </operations>
      </primitive>
      <primitive id="fence" class="stonith" type="fence_simulated">
        <meta_attributes id="fence-meta">
          <nvpair id="fence-meta-provides" name="provides" value="unfencing"/>
        </meta_attributes>
        <instance_attributes id="fence-parameters">
          <nvpair id="fence-parameters-pcmk_host_list" name="pcmk_host_list" value="node1 node2 node3 node4 guest1"/>
          <nvpair id="fence-parameters-devices" name="devices" value="0"/>
        </instance_attributes>
      </primitive>
    </resources>
    <constraints>
      <rsc_order id="c1" first="r1" first-action="start" then="r2" then-action="start"/>
      <rsc_order id="c2">
        <resource_set id="c2-first" sequential="false">
          <resource_ref id="r1"/>
          <resource_ref id="r3"/>
        </resource_set>
        <resource_set id="c2-then" sequential="false">
          <resource_ref id="r4"/>
        </resource_set>
      </rsc_order>
      <rsc_ticket id="r3-ticket" rsc="r3" ticket="ticket" loss-policy="fence"/>
    </constraints>
    <rsc_defaults>
      <meta_attributes id="resource-defaults">
        <nvpair id="resource-defaults-resource-stickiness" name="resource-stickiness" value="0"/>
      </meta_attributes>
    </rsc_defaults>
    <op_defaults>
      <meta_attributes id="op-defaults">
        <nvpair id="op-defaults-timeout" name="timeout" value="70s"/>
      </meta_attributes>
    </op_defaults>
  </configuration>
  <status>
    <node_state id="1" uname="node1" in_ccm="true" crmd="online" join="member" expected="member">
      <transient_attributes id="1">
        <instance_attributes id="status-1">
          <nvpair id="status-1-.feature-set" name="#feature-set" value="3.16.1"/>
          <nvpair id="status-1-.node-unfenced" name="#node-unfenced" value="1795200003"/>
          <nvpair id="status-1-.digests-all" name="#digests-all" value="fence:fence_simulated:9ff31f49ba57542ac4b75d504d6d4665,"/>
          <nvpair id="status-1-.digests-secure" name="#digests-secure" value="fence:fence_simulated:f9d5c273ca23bfa1b4efbfb9b7342cb0,"/>
        </instance_attributes>
      </transient_attributes>
      <lrm id="1">
        <lrm_resources>
          <lrm_resource id="guest1" type="remote" class="ocf" provider="pacemaker" container="r5">
            <lrm_rsc_op id="guest1_last_0" operation_key="guest1_start_0" operation="start" transition-key="39:14:0:simulated-756282690" transition-magic="0:0;39:14:0:simulated-756282690" on_node="node1" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1795200005" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="25;39:14:56282690"/>
            <lrm_rsc_op id="guest1_monitor_30000" operation_key="guest1_monitor_30000" operation="monitor" transition-key="40:14:0:simulated-756282690" transition-magic="0:0;40:14:0:simulated-756282690" on_node="node1" call-id="3" rc-code="0" op-status="0" interval="30000" last-rc-change="1795200005" op-digest="02a5bcf940fc8d3239701acb11438d6a" stream-position="27;40:14:56282690"/>
          </lrm_resource>
          <lrm_resource id="r1" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r1_last_0" operation_key="r1_monitor_0" operation="monitor" transition-key="5:4:7:simulated-756282690" transition-magic="0:7;5:4:7:simulated-756282690" on_node="node1" call-id="2" rc-code="7" op-status="0" interval="0" last-rc-change="1795200003" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="4;5:4:56282690" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="r2a" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r2a_last_0" operation_key="r2a_monitor_0" operation="monitor" transition-key="6:4:7:simulated-756282690" transition-magic="0:7;6:4:7:simulated-756282690" on_node="node1" call-id="4" rc-code="7" op-status="0" interval="0" last-rc-change="1795200003" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="5;6:4:56282690" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="r3" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r3_last_0" operation_key="r3_monitor_0" operation="monitor" transition-key="7:4:7:simulated-756282690" transition-magic="0:7;7:4:7:simulated-756282690" on_node="node1" call-id="6" rc-code="7" op-status="0" interval="0" last-rc-change="1795200003" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="6;7:4:56282690" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="r4" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r4_last_0" operation_key="r4_monitor_0" operation="monitor" transition-key="8:4:7:simulated-756282690" transition-magic="0:7;8:4:7:simulated-756282690" on_node="node1" call-id="8" rc-code="7" op-status="0" interval="0" last-rc-change="1795200003" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="7;8:4:56282690" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="r5" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r5_last_0" operation_key="r5_start_0" operation="start" transition-key="35:14:0:simulated-756282690" transition-magic="0:0;35:14:0:simulated-756282690" on_node="node1" call-id="13" rc-code="0" op-status="0" interval="0" last-rc-change="1795200005" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="23;35:14:56282690" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="r5_monitor_10000" operation_key="r5_monitor_10000" operation="monitor" transition-key="36:14:0:simulated-756282690" transition-magic="0:0;36:14:0:simulated-756282690" on_node="node1" call-id="14" rc-code="0" op-status="0" interval="10000" last-rc-change="1795200005" op-digest="3ef575c5f050ae086f0f31bc8f085fdc" stream-position="24;36:14:56282690"/>
          </lrm_resource>
          <lrm_resource id="fence" type="fence_simulated" class="stonith">
            <lrm_rsc_op id="fence_last_0" operation_key="fence_monitor_0" operation="monitor" transition-key="10:4:7:simulated-756282690" transition-magic="0:7;10:4:7:simulated-756282690" on_node="node1" call-id="12" rc-code="7" op-status="0" interval="0" last-rc-change="1795200003" op-digest="9ff31f49ba57542ac4b75d504d6d4665" stream-position="9;10:4:56282690"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="2" uname="node2" in_ccm="true" crmd="online" join="member" expected="member">
      <transient_attributes id="2">
        <instance_attributes id="status-2">
          <nvpair id="status-2-.feature-set" name="#feature-set" value="3.16.1"/>
          <nvpair id="status-2-.node-unfenced" name="#node-unfenced" value="1795200004"/>
          <nvpair id="status-2-.digests-all" name="#digests-all" value="fence:fence_simulated:9ff31f49ba57542ac4b75d504d6d4665,"/>
          <nvpair id="status-2-.digests-secure" name="#digests-secure" value="fence:fence_simulated:f9d5c273ca23bfa1b4efbfb9b7342cb0,"/>
          <nvpair id="status-2-shutdown" name="shutdown" value="1795200005"/>
        </instance_attributes>
      </transient_attributes>
      <lrm id="2">
        <lrm_resources>
          <lrm_resource id="guest1" type="remote" class="ocf" provider="pacemaker" container="r5">
            <lrm_rsc_op id="guest1_last_0" operation_key="guest1_monitor_0" operation="monitor" transition-key="18:3:7:simulated-756282690" transition-magic="0:7;18:3:7:simulated-756282690" on_node="node2" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1795200002" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="2;18:3:56282690"/>
          </lrm_resource>
          <lrm_resource id="fence" type="fence_simulated" class="stonith">
            <lrm_rsc_op id="fence_last_0" operation_key="fence_monitor_0" operation="monitor" transition-key="11:10:7:simulated-756282690" transition-magic="0:7;11:10:7:simulated-756282690" on_node="node2" call-id="2" rc-code="7" op-status="0" interval="0" last-rc-change="1795200004" op-digest="9ff31f49ba57542ac4b75d504d6d4665" stream-position="11;11:10:56282690"/>
          </lrm_resource>
          <lrm_resource id="r5" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r5_last_0" operation_key="r5_monitor_0" operation="monitor" transition-key="9:13:7:simulated-756282690" transition-magic="0:7;9:13:7:simulated-756282690" on_node="node2" call-id="4" rc-code="7" op-status="0" interval="0" last-rc-change="1795200005" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="14;9:13:56282690" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="r1" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r1_last_0" operation_key="r1_monitor_0" operation="monitor" transition-key="5:14:7:simulated-756282690" transition-magic="-1:193;5:14:7:simulated-756282690" on_node="node2" call-id="-1" rc-code="193" op-status="-1" interval="0" last-rc-change="1795200005" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="16;5:14:56282690"/>
          </lrm_resource>
          <lrm_resource id="r2a" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r2a_last_0" operation_key="r2a_monitor_0" operation="monitor" transition-key="6:14:7:simulated-756282690" transition-magic="-1:193;6:14:7:simulated-756282690" on_node="node2" call-id="-1" rc-code="193" op-status="-1" interval="0" last-rc-change="1795200005" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="18;6:14:56282690"/>
          </lrm_resource>
          <lrm_resource id="r3" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r3_last_0" operation_key="r3_monitor_0" operation="monitor" transition-key="7:14:7:simulated-756282690" transition-magic="0:7;7:14:7:simulated-756282690" on_node="node2" call-id="10" rc-code="7" op-status="0" interval="0" last-rc-change="1795200005" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="20;7:14:56282690" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="r4" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r4_last_0" operation_key="r4_monitor_0" operation="monitor" transition-key="8:14:7:simulated-756282690" transition-magic="0:7;8:14:7:simulated-756282690" on_node="node2" call-id="12" rc-code="7" op-status="0" interval="0" last-rc-change="1795200005" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="22;8:14:56282690" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="3" uname="node3" in_ccm="true" crmd="online" join="member" expected="member">
      <transient_attributes id="3">
        <instance_attributes id="status-3">
          <nvpair id="status-3-.feature-set" name="#feature-set" value="3.16.1"/>
          <nvpair id="status-3-.node-unfenced" name="#node-unfenced" value="1795200004"/>
          <nvpair id="status-3-.digests-all" name="#digests-all" value="fence:fence_simulated:9ff31f49ba57542ac4b75d504d6d4665,"/>
          <nvpair id="status-3-.digests-secure" name="#digests-secure" value="fence:fence_simulated:f9d5c273ca23bfa1b4efbfb9b7342cb0,"/>
        </instance_attributes>
      </transient_attributes>
      <lrm id="3">
        <lrm_resources>
          <lrm_resource id="guest1" type="remote" class="ocf" provider="pacemaker" container="r5">
            <lrm_rsc_op id="guest1_last_0" operation_key="guest1_monitor_0" operation="monitor" transition-key="25:3:7:simulated-756282690" transition-magic="0:7;25:3:7:simulated-756282690" on_node="node3" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1795200002" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="1;25:3:56282690"/>
          </lrm_resource>
          <lrm_resource id="fence" type="fence_simulated" class="stonith">
            <lrm_rsc_op id="fence_last_0" operation_key="fence_start_0" operation="start" transition-key="40:12:0:simulated-756282690" transition-magic="0:0;40:12:0:simulated-756282690" on_node="node3" call-id="3" rc-code="0" op-status="0" interval="0" last-rc-change="1795200005" op-digest="9ff31f49ba57542ac4b75d504d6d4665" stream-position="12;40:12:56282690"/>
          </lrm_resource>
          <lrm_resource id="r5" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r5_last_0" operation_key="r5_monitor_0" operation="monitor" transition-key="14:13:7:simulated-756282690" transition-magic="0:7;14:13:7:simulated-756282690" on_node="node3" call-id="5" rc-code="7" op-status="0" interval="0" last-rc-change="1795200005" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="13;14:13:56282690" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="r1" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r1_last_0" operation_key="r1_monitor_0" operation="monitor" transition-key="9:14:7:simulated-756282690" transition-magic="0:7;9:14:7:simulated-756282690" on_node="node3" call-id="7" rc-code="7" op-status="0" interval="0" last-rc-change="1795200005" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="15;9:14:56282690" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="r2a" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r2a_last_0" operation_key="r2a_monitor_0" operation="monitor" transition-key="10:14:7:simulated-756282690" transition-magic="0:7;10:14:7:simulated-756282690" on_node="node3" call-id="9" rc-code="7" op-status="0" interval="0" last-rc-change="1795200005" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="17;10:14:56282690" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="r3" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r3_last_0" operation_key="r3_start_0" operation="start" transition-key="31:14:0:simulated-756282690" transition-magic="0:0;31:14:0:simulated-756282690" on_node="node3" call-id="14" rc-code="0" op-status="0" interval="0" last-rc-change="1795200005" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="26;31:14:56282690" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="r3_monitor_10000" operation_key="r3_monitor_10000" operation="monitor" transition-key="32:14:0:simulated-756282690" transition-magic="0:0;32:14:0:simulated-756282690" on_node="node3" call-id="15" rc-code="0" op-status="0" interval="10000" last-rc-change="1795200005" op-digest="3ef575c5f050ae086f0f31bc8f085fdc" stream-position="28;32:14:56282690"/>
          </lrm_resource>
          <lrm_resource id="r4" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r4_last_0" operation_key="r4_monitor_0" operation="monitor" transition-key="12:14:7:simulated-756282690" transition-magic="0:7;12:14:7:simulated-756282690" on_node="node3" call-id="13" rc-code="7" op-status="0" interval="0" last-rc-change="1795200005" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="21;12:14:56282690" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <tickets>
      <ticket_state id="ticket" granted="true"/>
    </tickets>
    <node_state id="guest1" uname="guest1" remote_node="true" in_ccm="true" node_fenced="0"/>
  </status>
</cib>
