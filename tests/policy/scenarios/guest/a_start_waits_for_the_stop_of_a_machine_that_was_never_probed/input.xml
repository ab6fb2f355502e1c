<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" epoch="9" num_updates="1" admin_epoch="0" have-quorum="1" dc-uuid="1">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="cib-bootstrap-options-have-watchdog" name="have-watchdog" value="false"/>
        <nvpair id="cib-bootstrap-options-dc-version" name="dc-version" value="2.1.5-a3f44794f94"/>
        <nvpair id="cib-bootstrap-options-cluster-infrastructure" name="cluster-infrastructure" value="corosync"/>
      </cluster_property_set>
      <cluster_property_set id="drawn">
        <nvpair id="drawn-fence-reaction" name="fence-reaction" value="panic"/>
      </cluster_property_set>
      <cluster_property_set id="modes">
        <nvpair id="modes-maintenance-mode" name="maintenance-mode" value="off"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="node1"/>
      <node id="2" uname="node2"/>
    </nodes>
    <resources>
      <primitive id="r1" class="ocf" provider="sim" type="Service">
        <operations>
          <op id="r1-monitor" name="monitor" timeout="15s" interval="10s"/>
        </operations>
      </primitive>
      <primitive id="r2" class="ocf" provider="sim" type="Service">
        <operations>
          <op id="r2-monitor" name="monitor" timeout="15s" interval="10s"/>
        </operations>
      </primitive>
      <primitive id="r3" class="ocf" provider="sim" type="Service">
        <operations>
          <op id="r3-monitor" name="monitor" timeout="15s" interval="10s"/>
        </operations>
      </primitive>
      <primitive id="r4" class="ocf" provider="sim" type="Service">
        <operations>
          <op id="r4-monitor" name="monitor" timeout="15s" interval="10s"/>
        </operations>
      </primitive>
      <primitive id="r6" class="ocf" provider="sim" type="Service">
        <meta_attributes id="r6-meta">
          <nvpair id="r6-meta-remote-node" name="remote-node" value="guest1"/>
          <nvpair id="r6-meta-target-role" name="target-role" value="Stopped"/>
        </meta_attributes>
        <operations>
          <op id="r6-monitor" name="monitor" timeout="15s" interval="10s"/>
        </operations>
      </primitive>
      <primitive id="fence" class="stonith" type="fence_simulated">
        <instance_attributes id="fence-parameters">
          <nvpair id="fence-parameters-pcmk_host_list" name="pcmk_host_list" value="node1 node2"/>
        </instance_attributes>
      </primitive>
      <primitive id="r5" class="ocf" provider="sim" type="Service">
        <operations>
          <op id="r5-monitor" name="monitor" timeout="15s" interval="10s"/>
        </operations>
      </primitive>
    </resources>
    <constraints>
      <rsc_ticket id="r2-ticket" rsc="r2" ticket="ticket" loss-policy="freeze"/>
    </constraints>
    <rsc_defaults>
      <meta_attributes id="resource-defaults">
        <nvpair id="resource-defaults-resource-stickiness" name="resource-stickiness" value="1"/>
        <nvpair id="resource-defaults-migration-threshold" name="migration-threshold" value="1"/>
      </meta_attributes>
    </rsc_defaults>
    <op_defaults>
      <meta_attributes id="op-defaults">
        <nvpair id="op-defaults-timeout" name="timeout" value="70s"/>
      </meta_attributes>
    </op_defaults>
  </configuration>
  <status>
    <node_state id="2" uname="node2" in_ccm="true" crmd="online" join="member" expected="member" cib-conflicts="" cib-disk-error="">
      <transient_attributes id="2">
        <instance_attributes id="status-2">
          <nvpair id="status-2-.feature-set" name="#feature-set" value="3.16.1"/>
        </instance_attributes>
      </transient_attributes>
      <lrm id="2">
        <lrm_resources>
          <lrm_resource id="r1" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r1_last_0" operation_key="r1_monitor_0" operation="monitor" transition-key="8:1:7:simulated-58955241" transition-magic="0:7;8:1:7:simulated-58955241" on_node="node2" call-id="19" rc-code="7" op-status="0" interval="0" last-rc-change="1795200007" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="1;8:1:58955241" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="r2" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r2_last_0" operation_key="r2_monitor_0" operation="monitor" transition-key="9:1:7:simulated-58955241" transition-magic="0:0;9:1:7:simulated-58955241" on_node="node2" call-id="20" rc-code="0" op-status="0" interval="0" last-rc-change="1795200007" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="3;9:1:58955241" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="r2_last_failure_0" operation_key="r2_monitor_0" operation="monitor" transition-key="9:1:7:simulated-58955241" transition-magic="0:0;9:1:7:simulated-58955241" on_node="node2" call-id="20" rc-code="0" op-status="0" interval="0" last-rc-change="1795200007" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="3;9:1:58955241"/>
          </lrm_resource>
          <lrm_resource id="r3" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r3_last_0" operation_key="r3_monitor_0" operation="monitor" transition-key="10:1:7:simulated-58955241" transition-magic="0:7;10:1:7:simulated-58955241" on_node="node2" call-id="21" rc-code="7" op-status="0" interval="0" last-rc-change="1795200007" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="5;10:1:58955241" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="r4" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r4_last_0" operation_key="r4_monitor_0" operation="monitor" transition-key="11:1:7:simulated-58955241" transition-magic="0:0;11:1:7:simulated-58955241" on_node="node2" call-id="22" rc-code="0" op-status="0" interval="0" last-rc-change="1795200007" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="6;11:1:58955241" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="r4_last_failure_0" operation_key="r4_monitor_0" operation="monitor" transition-key="11:1:7:simulated-58955241" transition-magic="0:0;11:1:7:simulated-58955241" on_node="node2" call-id="22" rc-code="0" op-status="0" interval="0" last-rc-change="1795200007" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="6;11:1:58955241"/>
          </lrm_resource>
          <lrm_resource id="r6" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r6_last_0" operation_key="r6_monitor_0" operation="monitor" transition-key="12:1:7:simulated-58955241" transition-magic="0:7;12:1:7:simulated-58955241" on_node="node2" call-id="23" rc-code="7" op-status="0" interval="0" last-rc-change="1795200007" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="7;12:1:58955241" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="fence" type="fence_simulated" class="stonith">
            <lrm_rsc_op id="fence_last_0" operation_key="fence_monitor_0" operation="monitor" transition-key="10:2:7:simulated-58955241" transition-magic="0:7;10:2:7:simulated-58955241" on_node="node2" call-id="24" rc-code="7" op-status="0" interval="0" last-rc-change="1795200007" op-digest="d33b88759c5a41c159da3e652394b854" stream-position="9;10:2:58955241"/>
          </lrm_resource>
          <lrm_resource id="r5" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r5_last_0" operation_key="r5_monitor_0" operation="monitor" transition-key="7:4:7:simulated-58955241" transition-magic="0:1;7:4:7:simulated-58955241" on_node="node2" call-id="27" rc-code="1" op-status="0" interval="0" last-rc-change="1795200007" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="13;7:4:58955241" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="r5_last_failure_0" operation_key="r5_monitor_0" operation="monitor" transition-key="7:4:7:simulated-58955241" transition-magic="0:1;7:4:7:simulated-58955241" on_node="node2" call-id="27" rc-code="1" op-status="0" interval="0" last-rc-change="1795200007" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="13;7:4:58955241"/>
          </lrm_resource>
          <lrm_resource id="guest1" type="remote" class="ocf" provider="pacemaker" container="r6">
            <lrm_rsc_op id="guest1_last_0" operation_key="guest1_monitor_0" operation="monitor" transition-key="7:3:7:simulated-104104902" transition-magic="0:7;7:3:7:simulated-104104902" on_node="node2" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1795200010" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="18;7:3:04104902"/>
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
          <lrm_resource id="r1" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r1_last_0" operation_key="r1_monitor_0" operation="monitor" transition-key="1:1:7:simulated-58955241" transition-magic="0:7;1:1:7:simulated-58955241" on_node="node1" call-id="16" rc-code="7" op-status="0" interval="0" last-rc-change="1795200007" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="2;1:1:58955241" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="r2" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r2_last_0" operation_key="r2_monitor_0" operation="monitor" transition-key="2:1:7:simulated-58955241" transition-magic="0:7;2:1:7:simulated-58955241" on_node="node1" call-id="17" rc-code="7" op-status="0" interval="0" last-rc-change="1795200007" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="4;2:1:58955241" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="r3" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r3_last_0" operation_key="r3_monitor_0" operation="monitor" transition-key="3:1:7:simulated-58955241" transition-magic="0:7;3:1:7:simulated-58955241" on_node="node1" call-id="19" rc-code="7" op-status="0" interval="0" last-rc-change="1795200007" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="8;3:1:58955241" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="fence" type="fence_simulated" class="stonith">
            <lrm_rsc_op id="fence_last_0" operation_key="fence_monitor_0" operation="monitor" transition-key="5:2:7:simulated-58955241" transition-magic="0:0;5:2:7:simulated-58955241" on_node="node1" call-id="20" rc-code="0" op-status="0" interval="0" last-rc-change="1795200007" op-digest="d33b88759c5a41c159da3e652394b854" stream-position="10;5:2:58955241"/>
            <lrm_rsc_op id="fence_last_failure_0" operation_key="fence_monitor_0" operation="monitor" transition-key="5:2:7:simulated-58955241" transition-magic="0:0;5:2:7:simulated-58955241" on_node="node1" call-id="20" rc-code="0" op-status="0" interval="0" last-rc-change="1795200007" op-digest="d33b88759c5a41c159da3e652394b854" stream-position="10;5:2:58955241"/>
          </lrm_resource>
          <lrm_resource id="r4" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r4_last_0" operation_key="r4_monitor_0" operation="monitor" transition-key="2:3:7:simulated-58955241" transition-magic="0:7;2:3:7:simulated-58955241" on_node="node1" call-id="21" rc-code="7" op-status="0" interval="0" last-rc-change="1795200007" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="12;2:3:58955241" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="r6" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r6_last_0" operation_key="r6_monitor_0" operation="monitor" transition-key="4:6:7:simulated-58955241" transition-magic="0:0;4:6:7:simulated-58955241" on_node="node1" call-id="22" rc-code="0" op-status="0" interval="0" last-rc-change="1795200007" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="15;4:6:58955241" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="r6_last_failure_0" operation_key="r6_monitor_0" operation="monitor" transition-key="4:6:7:simulated-58955241" transition-magic="0:0;4:6:7:simulated-58955241" on_node="node1" call-id="22" rc-code="0" op-status="0" interval="0" last-rc-change="1795200007" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="15;4:6:58955241"/>
          </lrm_resource>
          <lrm_resource id="r5" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r5_last_0" operation_key="r5_monitor_0" operation="monitor" transition-key="8:8:7:simulated-58955241" transition-magic="0:7;8:8:7:simulated-58955241" on_node="node1" call-id="24" rc-code="7" op-status="0" interval="0" last-rc-change="1795200007" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="16;8:8:58955241" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="guest1" type="remote" class="ocf" provider="pacemaker" container="r6">
            <lrm_rsc_op id="guest1_last_0" operation_key="guest1_monitor_0" operation="monitor" transition-key="9:9:7:simulated-58955241" transition-magic="0:7;9:9:7:simulated-58955241" on_node="node1" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1795200008" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="17;9:9:58955241"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <tickets>
      <ticket_state id="ticket" granted="false"/>
    </tickets>
  </status>
</cib>
