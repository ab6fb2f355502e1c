<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" epoch="5" num_updates="59" admin_epoch="0" have-quorum="1" dc-uuid="3">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="cib-bootstrap-options-have-watchdog" name="have-watchdog" value="false"/>
        <nvpair id="cib-bootstrap-options-dc-version" name="dc-version" value="2.1.5-a3f44794f94"/>
        <nvpair id="cib-bootstrap-options-cluster-infrastructure" name="cluster-infrastructure" value="corosync"/>
      </cluster_property_set>
      <cluster_property_set id="drawn">
        <nvpair id="drawn-no-quorum-policy" name="no-quorum-policy" value="freeze"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="node1">
        <instance_attributes id="nodes-1">
          <nvpair id="nodes-1-maintenance" name="maintenance" value="on"/>
        </instance_attributes>
      </node>
      <node id="2" uname="node2"/>
      <node id="3" uname="node3"/>
    </nodes>
    <resources>
      <group id="r1">
        <primitive id="r1a" class="ocf" provider="sim" type="Service">
          <operations>
            <op id="r1a-monitor" name="monitor" timeout="15s" interval="10s"/>
          </operations>
        </primitive>
        <primitive id="r1b" class="ocf" provider="sim" type="Service">
          <operations>
            <op id="r1b-monitor" name="monitor" timeout="15s" interval="10s"/>
          </operations>
        </primitive>
        <primitive id="r1c" class="ocf" provider="sim" type="Service">
          <operations>
            <op id="r1c-monitor" name="monitor" timeout="15s" interval="10s"/>
          </operations>
        </primitive>
        <meta_attributes id="r1-meta">
          <nvpair id="r1-meta-maintenance" name="maintenance" value="off"/>
        </meta_attributes>
      </group>
      <primitive id="r4" class="ocf" provider="sim" type="Service">
        <meta_attributes id="r4-meta">
          <nvpair id="r4-meta-allow-migrate" name="allow-migrate" value="true"/>
          <nvpair id="r4-meta-remote-node" name="remote-node" value="guest1"/>
        </meta_attributes>
        <operations>
          <op id="r4-monitor" name="monitor" timeout="15s" interval="10s"/>
        </operations>
      </primitive>
      <primitive id="fence" class="stonith" type="fence_simulated">
        <instance_attributes id="fence-parameters">
          <nvpair id="fence-parameters-pcmk_host_list" name="pcmk_host_list" value="node1 node2 node3"/>
          <nvpair id="fence-parameters-pcmk_delay_base" name="pcmk_delay_base" value="node1:2s"/>
        </instance_attributes>
      </primitive>
    </resources>
    <constraints>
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
    <node_state id="3" uname="node3" in_ccm="true" crmd="online" join="member" expected="member">
      <transient_attributes id="3">
        <instance_attributes id="status-3">
          <nvpair id="status-3-.feature-set" name="#feature-set" value="3.16.1"/>
        </instance_attributes>
      </transient_attributes>
      <lrm id="3">
        <lrm_resources>
          <lrm_resource id="r1a" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r1a_last_0" operation_key="r1a_monitor_0" operation="monitor" transition-key="17:1:7:simulated-307166701" transition-magic="0:7;17:1:7:simulated-307166701" on_node="node3" call-id="16" rc-code="7" op-status="0" interval="0" last-rc-change="1795200009" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="1;17:1:07166701" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="r1b" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r1b_last_0" operation_key="r1b_monitor_0" operation="monitor" transition-key="18:1:7:simulated-307166701" transition-magic="0:7;18:1:7:simulated-307166701" on_node="node3" call-id="17" rc-code="7" op-status="0" interval="0" last-rc-change="1795200009" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="4;18:1:07166701" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="r1c" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r1c_last_0" operation_key="r1c_monitor_0" operation="monitor" transition-key="19:1:7:simulated-307166701" transition-magic="0:7;19:1:7:simulated-307166701" on_node="node3" call-id="18" rc-code="7" op-status="0" interval="0" last-rc-change="1795200009" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="7;19:1:07166701" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="r4" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r4_last_0" operation_key="r4_monitor_0" operation="monitor" transition-key="22:1:7:simulated-307166701" transition-magic="0:7;22:1:7:simulated-307166701" on_node="node3" call-id="21" rc-code="7" op-status="0" interval="0" last-rc-change="1795200009" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="12;22:1:07166701" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="fence" type="fence_simulated" class="stonith">
            <lrm_rsc_op id="fence_last_0" operation_key="fence_monitor_0" operation="monitor" transition-key="23:1:7:simulated-307166701" transition-magic="0:0;23:1:7:simulated-307166701" on_node="node3" call-id="22" rc-code="0" op-status="0" interval="0" last-rc-change="1795200009" op-digest="fd4f89ba2a93bcb0f76d2b8ed7f1d02c" stream-position="13;23:1:07166701"/>
            <lrm_rsc_op id="fence_last_failure_0" operation_key="fence_monitor_0" operation="monitor" transition-key="23:1:7:simulated-307166701" transition-magic="0:0;23:1:7:simulated-307166701" on_node="node3" call-id="22" rc-code="0" op-status="0" interval="0" last-rc-change="1795200009" op-digest="fd4f89ba2a93bcb0f76d2b8ed7f1d02c" stream-position="13;23:1:07166701"/>
          </lrm_resource>
          <lrm_resource id="guest1" type="remote" class="ocf" provider="pacemaker" container="r4">
            <lrm_rsc_op id="guest1_last_0" operation_key="guest1_monitor_0" operation="monitor" transition-key="24:1:7:simulated-307166701" transition-magic="0:7;24:1:7:simulated-307166701" on_node="node3" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1795200009" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="14;24:1:07166701"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="1" uname="node1" in_ccm="true" crmd="online" join="member" expected="member">
      <transient_attributes id="1">
        <instance_attributes id="status-1">
          <nvpair id="status-1-.feature-set" name="#feature-set" value="3.16.1"/>
        </instance_attributes>
      </transient_attributes>
      <lrm id="1">
        <lrm_resources>
          <lrm_resource id="r1a" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r1a_last_0" operation_key="r1a_monitor_0" operation="monitor" transition-key="1:1:7:simulated-307166701" transition-magic="0:7;1:1:7:simulated-307166701" on_node="node1" call-id="18" rc-code="7" op-status="0" interval="0" last-rc-change="1795200009" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="3;1:1:07166701" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="r1b" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r1b_last_0" operation_key="r1b_monitor_0" operation="monitor" transition-key="2:1:7:simulated-307166701" transition-magic="0:7;2:1:7:simulated-307166701" on_node="node1" call-id="19" rc-code="7" op-status="0" interval="0" last-rc-change="1795200009" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="6;2:1:07166701" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="r1c" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r1c_last_0" operation_key="r1c_monitor_0" operation="monitor" transition-key="3:1:7:simulated-307166701" transition-magic="0:7;3:1:7:simulated-307166701" on_node="node1" call-id="20" rc-code="7" op-status="0" interval="0" last-rc-change="1795200009" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="16;3:1:07166701" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="fence" type="fence_simulated" class="stonith">
            <lrm_rsc_op id="fence_last_0" operation_key="fence_monitor_0" operation="monitor" transition-key="6:2:7:simulated-307166701" transition-magic="0:7;6:2:7:simulated-307166701" on_node="node1" call-id="21" rc-code="7" op-status="0" interval="0" last-rc-change="1795200009" op-digest="fd4f89ba2a93bcb0f76d2b8ed7f1d02c" stream-position="18;6:2:07166701"/>
          </lrm_resource>
          <lrm_resource id="r4" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r4_last_0" operation_key="r4_monitor_0" operation="monitor" transition-key="3:6:7:simulated-307166701" transition-magic="0:0;3:6:7:simulated-307166701" on_node="node1" call-id="24" rc-code="0" op-status="0" interval="0" last-rc-change="1795200010" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="23;3:6:07166701" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="r4_last_failure_0" operation_key="r4_monitor_0" operation="monitor" transition-key="3:6:7:simulated-307166701" transition-magic="0:0;3:6:7:simulated-307166701" on_node="node1" call-id="24" rc-code="0" op-status="0" interval="0" last-rc-change="1795200010" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="23;3:6:07166701"/>
          </lrm_resource>
          <lrm_resource id="guest1" type="remote" class="ocf" provider="pacemaker" container="r4">
            <lrm_rsc_op id="guest1_last_0" operation_key="guest1_monitor_0" operation="monitor" transition-key="4:6:7:simulated-307166701" transition-magic="0:7;4:6:7:simulated-307166701" on_node="node1" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1795200010" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="24;4:6:07166701"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="2" uname="node2" in_ccm="true" crmd="online" join="member" expected="member">
      <transient_attributes id="2">
        <instance_attributes id="status-2">
          <nvpair id="status-2-.feature-set" name="#feature-set" value="3.16.1"/>
        </instance_attributes>
      </transient_attributes>
      <lrm id="2">
        <lrm_resources>
          <lrm_resource id="r1a" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r1a_last_0" operation_key="r1a_monitor_0" operation="monitor" transition-key="9:1:7:simulated-307166701" transition-magic="0:7;9:1:7:simulated-307166701" on_node="node2" call-id="22" rc-code="7" op-status="0" interval="0" last-rc-change="1795200009" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="2;9:1:07166701" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="r1b" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r1b_last_0" operation_key="r1b_monitor_0" operation="monitor" transition-key="10:1:7:simulated-307166701" transition-magic="0:7;10:1:7:simulated-307166701" on_node="node2" call-id="23" rc-code="7" op-status="0" interval="0" last-rc-change="1795200009" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="5;10:1:07166701" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="r1c" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r1c_last_0" operation_key="r1c_monitor_0" operation="monitor" transition-key="11:1:7:simulated-307166701" transition-magic="0:7;11:1:7:simulated-307166701" on_node="node2" call-id="24" rc-code="7" op-status="0" interval="0" last-rc-change="1795200009" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="8;11:1:07166701" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="fence" type="fence_simulated" class="stonith">
            <lrm_rsc_op id="fence_last_0" operation_key="fence_monitor_0" operation="monitor" transition-key="13:2:7:simulated-307166701" transition-magic="0:7;13:2:7:simulated-307166701" on_node="node2" call-id="27" rc-code="7" op-status="0" interval="0" last-rc-change="1795200009" op-digest="fd4f89ba2a93bcb0f76d2b8ed7f1d02c" stream-position="17;13:2:07166701"/>
          </lrm_resource>
          <lrm_resource id="r4" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r4_last_0" operation_key="r4_monitor_0" operation="monitor" transition-key="5:6:7:simulated-307166701" transition-magic="0:7;5:6:7:simulated-307166701" on_node="node2" call-id="28" rc-code="7" op-status="0" interval="0" last-rc-change="1795200010" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="21;5:6:07166701" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="guest1" type="remote" class="ocf" provider="pacemaker" container="r4">
            <lrm_rsc_op id="guest1_last_0" operation_key="guest1_monitor_0" operation="monitor" transition-key="7:6:7:simulated-307166701" transition-magic="0:7;7:6:7:simulated-307166701" on_node="node2" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1795200010" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="22;7:6:07166701"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <tickets>
      <ticket_state id="ticket" granted="true"/>
    </tickets>
  </status>
</cib>
