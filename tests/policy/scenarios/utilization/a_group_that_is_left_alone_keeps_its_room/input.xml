<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" epoch="8" num_updates="17" admin_epoch="0" have-quorum="1" dc-uuid="2">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="cib-bootstrap-options-have-watchdog" name="have-watchdog" value="false"/>
        <nvpair id="cib-bootstrap-options-dc-version" name="dc-version" value="2.1.5-a3f44794f94"/>
        <nvpair id="cib-bootstrap-options-cluster-infrastructure" name="cluster-infrastructure" value="corosync"/>
      </cluster_property_set>
      <cluster_property_set id="drawn">
        <nvpair id="drawn-placement-strategy" name="placement-strategy" value="balanced"/>
        <nvpair id="drawn-priority-fencing-delay" name="priority-fencing-delay" value="3s"/>
        <nvpair id="drawn-start-failure-is-fatal" name="start-failure-is-fatal" value="false"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="node1">
        <utilization id="node1-capacity">
          <nvpair id="node1-capacity-cpu" name="cpu" value="5"/>
        </utilization>
        <instance_attributes id="nodes-1">
          <nvpair id="nodes-1-standby" name="standby" value="on"/>
        </instance_attributes>
      </node>
      <node id="2" uname="node2">
        <utilization id="node2-capacity">
          <nvpair id="node2-capacity-cpu" name="cpu" value="5"/>
        </utilization>
      </node>
      <node id="3" uname="node3">
        <utilization id="node3-capacity">
          <nvpair id="node3-capacity-cpu" name="cpu" value="5"/>
        </utilization>
        <instance_attributes id="nodes-3">
          <nvpair id="nodes-3-standby" name="standby" value="on"/>
        </instance_attributes>
      </node>
    </nodes>
    <resources>
      <group id="r1">
        <primitive id="r1a" class="ocf" provider="sim" type="Service">
          <utilization id="r1a-load">
            <nvpair id="r1a-load-cpu" name="cpu" value="2"/>
          </utilization>
          <operations>
            <op id="r1a-monitor" name="monitor" timeout="15s" interval="10s"/>
          </operations>
        </primitive>
        <primitive id="r1b" class="ocf" provider="sim" type="Service">
          <utilization id="r1b-load">
            <nvpair id="r1b-load-cpu" name="cpu" value="2"/>
          </utilization>
          <operations>
            <op id="r1b-monitor" name="monitor" timeout="15s" interval="10s"/>
          </operations>
        </primitive>
      </group>
      <group id="r2">
        <primitive id="r2a" class="ocf" provider="sim" type="Service">
          <utilization id="r2a-load">
            <nvpair id="r2a-load-cpu" name="cpu" value="2"/>
          </utilization>
          <operations>
            <op id="r2a-monitor" name="monitor" timeout="15s" interval="10s"/>
          </operations>
        </primitive>
        <primitive id="r2b" class="ocf" provider="sim" type="Service">
          <utilization id="r2b-load">
            <nvpair id="r2b-load-cpu" name="cpu" value="2"/>
          </utilization>
          <operations>
            <op id="r2b-monitor" name="monitor" timeout="15s" interval="10s"/>
          </operations>
        </primitive>
        <meta_attributes id="r2-meta">
          <nvpair id="r2-meta-target-role" name="target-role" value="Started"/>
          <nvpair id="r2-meta-maintenance" name="maintenance" value="off"/>
        </meta_attributes>
      </group>
      <primitive id="r3" class="ocf" provider="sim" type="Service">
        <meta_attributes id="r3-meta">
          <nvpair id="r3-meta-allow-migrate" name="allow-migrate" value="true"/>
          <nvpair id="r3-meta-target-role" name="target-role" value="Stopped"/>
        </meta_attributes>
        <utilization id="r3-load">
          <nvpair id="r3-load-cpu" name="cpu" value="2"/>
        </utilization>
        <operations>
          <op id="r3-monitor" name="monitor" timeout="15s" interval="10s"/>
        </operations>
      </primitive>
      <primitive id="fence" class="stonith" type="fence_simulated">
        <instance_attributes id="fence-parameters">
          <nvpair id="fence-parameters-pcmk_host_list" name="pcmk_host_list" value="node1 node2 node3"/>
        </instance_attributes>
      </primitive>
    </resources>
    <constraints>
      <rsc_order id="c1" first="r1" first-action="start" then="r2" then-action="start"/>
      <rsc_ticket id="r2-ticket" rsc="r2" ticket="ticket" loss-policy="freeze"/>
    </constraints>
    <rsc_defaults>
      <meta_attributes id="resource-defaults">
        <nvpair id="resource-defaults-resource-stickiness" name="resource-stickiness" value="0"/>
        <nvpair id="resource-defaults-migration-threshold" name="migration-threshold" value="2"/>
      </meta_attributes>
    </rsc_defaults>
    <op_defaults>
      <meta_attributes id="op-defaults">
        <nvpair id="op-defaults-timeout" name="timeout" value="70s"/>
      </meta_attributes>
    </op_defaults>
  </configuration>
  <status>
    <node_state id="1" uname="node1" in_ccm="true" crmd="online" join="member" expected="member" cib-conflicts="" cib-disk-error="cannot write '/simulated-disk/systole-stamps.new': No space left on device">
      <transient_attributes id="1">
        <instance_attributes id="status-1">
          <nvpair id="status-1-.feature-set" name="#feature-set" value="3.16.1"/>
        </instance_attributes>
      </transient_attributes>
      <lrm id="1">
        <lrm_resources>
          <lrm_resource id="r1a" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r1a_last_0" operation_key="r1a_monitor_0" operation="monitor" transition-key="1:1:7:simulated-492760191" transition-magic="0:0;1:1:7:simulated-492760191" on_node="node1" call-id="30" rc-code="0" op-status="0" interval="0" last-rc-change="1795200015" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="r1a_last_failure_0" operation_key="r1a_monitor_0" operation="monitor" transition-key="1:1:7:simulated-492760191" transition-magic="0:0;1:1:7:simulated-492760191" on_node="node1" call-id="30" rc-code="0" op-status="0" interval="0" last-rc-change="1795200015" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="r1a_monitor_10000" operation_key="r1a_monitor_10000" operation="monitor" transition-key="17:6:0:simulated-492760191" transition-magic="0:0;17:6:0:simulated-492760191" on_node="node1" call-id="32" rc-code="0" op-status="0" interval="10000" last-rc-change="1795200016" op-digest="3ef575c5f050ae086f0f31bc8f085fdc"/>
          </lrm_resource>
          <lrm_resource id="r1b" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r1b_last_0" operation_key="r1b_stop_0" operation="stop" transition-key="12:7:0:simulated-808733549" transition-magic="0:0;12:7:0:simulated-808733549" on_node="node1" call-id="38" rc-code="0" op-status="0" interval="0" last-rc-change="1795200021" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="1;12:7:08733549"/>
            <lrm_rsc_op id="r1b_last_failure_0" operation_key="r1b_monitor_0" operation="monitor" transition-key="2:1:7:simulated-492760191" transition-magic="0:0;2:1:7:simulated-492760191" on_node="node1" call-id="31" rc-code="0" op-status="0" interval="0" last-rc-change="1795200015" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="r1b_monitor_10000" operation_key="r1b_monitor_10000" operation="monitor" transition-key="20:6:0:simulated-492760191" transition-magic="0:0;20:6:0:simulated-492760191" on_node="node1" call-id="33" rc-code="0" op-status="0" interval="10000" last-rc-change="1795200016" op-digest="3ef575c5f050ae086f0f31bc8f085fdc"/>
          </lrm_resource>
          <lrm_resource id="r2a" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r2a_last_0" operation_key="r2a_monitor_0" operation="monitor" transition-key="3:4:7:simulated-808733549" transition-magic="0:7;3:4:7:simulated-808733549" on_node="node1" call-id="34" rc-code="7" op-status="0" interval="0" last-rc-change="1795200018" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="r2b" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r2b_last_0" operation_key="r2b_monitor_0" operation="monitor" transition-key="4:4:7:simulated-808733549" transition-magic="0:7;4:4:7:simulated-808733549" on_node="node1" call-id="35" rc-code="7" op-status="0" interval="0" last-rc-change="1795200018" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="r3" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r3_last_0" operation_key="r3_monitor_0" operation="monitor" transition-key="3:6:7:simulated-808733549" transition-magic="0:7;3:6:7:simulated-808733549" on_node="node1" call-id="36" rc-code="7" op-status="0" interval="0" last-rc-change="1795200018" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="fence" type="fence_simulated" class="stonith">
            <lrm_rsc_op id="fence_last_0" operation_key="fence_stop_0" operation="stop" transition-key="19:10:0:simulated-808733549" transition-magic="0:0;19:10:0:simulated-808733549" on_node="node1" call-id="40" rc-code="0" op-status="0" interval="0" last-rc-change="1795200023" op-digest="f551693977f94a4fa8883fb70e439592"/>
            <lrm_rsc_op id="fence_last_failure_0" operation_key="fence_monitor_0" operation="monitor" transition-key="3:9:7:simulated-808733549" transition-magic="0:0;3:9:7:simulated-808733549" on_node="node1" call-id="39" rc-code="0" op-status="0" interval="0" last-rc-change="1795200022" op-digest="f551693977f94a4fa8883fb70e439592"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="2" uname="node2" in_ccm="true" crmd="online" join="member" expected="member" cib-conflicts="" cib-disk-error="cannot write '/simulated-disk/systole-stamps.new': No space left on device">
      <transient_attributes id="2">
        <instance_attributes id="status-2">
          <nvpair id="status-2-.feature-set" name="#feature-set" value="3.16.1"/>
        </instance_attributes>
      </transient_attributes>
      <lrm id="2">
        <lrm_resources>
          <lrm_resource id="r1a" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r1a_last_0" operation_key="r1a_monitor_0" operation="monitor" transition-key="7:1:7:simulated-492760191" transition-magic="0:7;7:1:7:simulated-492760191" on_node="node2" call-id="36" rc-code="7" op-status="0" interval="0" last-rc-change="1795200015" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="r1b" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r1b_last_0" operation_key="r1b_monitor_0" operation="monitor" transition-key="8:1:7:simulated-492760191" transition-magic="0:7;8:1:7:simulated-492760191" on_node="node2" call-id="37" rc-code="7" op-status="0" interval="0" last-rc-change="1795200015" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="r2a" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r2a_last_0" operation_key="r2a_monitor_0" operation="monitor" transition-key="11:1:7:simulated-492760191" transition-magic="0:0;11:1:7:simulated-492760191" on_node="node2" call-id="38" rc-code="0" op-status="0" interval="0" last-rc-change="1795200015" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="r2a_last_failure_0" operation_key="r2a_monitor_0" operation="monitor" transition-key="11:1:7:simulated-492760191" transition-magic="0:0;11:1:7:simulated-492760191" on_node="node2" call-id="38" rc-code="0" op-status="0" interval="0" last-rc-change="1795200015" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="r2b" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r2b_last_0" operation_key="r2b_monitor_0" operation="monitor" transition-key="12:1:7:simulated-492760191" transition-magic="0:0;12:1:7:simulated-492760191" on_node="node2" call-id="39" rc-code="0" op-status="0" interval="0" last-rc-change="1795200015" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="r2b_last_failure_0" operation_key="r2b_monitor_0" operation="monitor" transition-key="12:1:7:simulated-492760191" transition-magic="0:0;12:1:7:simulated-492760191" on_node="node2" call-id="39" rc-code="0" op-status="0" interval="0" last-rc-change="1795200015" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="fence" type="fence_simulated" class="stonith">
            <lrm_rsc_op id="fence_last_0" operation_key="fence_start_0" operation="start" transition-key="20:10:0:simulated-808733549" transition-magic="0:0;20:10:0:simulated-808733549" on_node="node2" call-id="42" rc-code="0" op-status="0" interval="0" last-rc-change="1795200024" op-digest="f551693977f94a4fa8883fb70e439592"/>
          </lrm_resource>
          <lrm_resource id="r3" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r3_last_0" operation_key="r3_monitor_0" operation="monitor" transition-key="5:6:7:simulated-808733549" transition-magic="0:7;5:6:7:simulated-808733549" on_node="node2" call-id="41" rc-code="7" op-status="0" interval="0" last-rc-change="1795200018" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="3" uname="node3" in_ccm="false" crmd="offline" join="down" expected="down" cib-conflicts="" cib-disk-error="">
      <lrm id="3">
        <lrm_resources>
          <lrm_resource id="r1a" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r1a_last_0" operation_key="r1a_monitor_0" operation="monitor" transition-key="13:1:7:simulated-492760191" transition-magic="0:7;13:1:7:simulated-492760191" on_node="node3" call-id="36" rc-code="7" op-status="0" interval="0" last-rc-change="1795200015" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="r1b" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r1b_last_0" operation_key="r1b_monitor_0" operation="monitor" transition-key="14:1:7:simulated-492760191" transition-magic="0:7;14:1:7:simulated-492760191" on_node="node3" call-id="37" rc-code="7" op-status="0" interval="0" last-rc-change="1795200015" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="r2a" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r2a_last_0" operation_key="r2a_monitor_0" operation="monitor" transition-key="17:1:7:simulated-492760191" transition-magic="0:7;17:1:7:simulated-492760191" on_node="node3" call-id="38" rc-code="7" op-status="0" interval="0" last-rc-change="1795200015" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="r2b" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r2b_last_0" operation_key="r2b_monitor_0" operation="monitor" transition-key="18:1:7:simulated-492760191" transition-magic="0:7;18:1:7:simulated-492760191" on_node="node3" call-id="39" rc-code="7" op-status="0" interval="0" last-rc-change="1795200015" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="r3" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r3_last_0" operation_key="r3_monitor_0" operation="monitor" transition-key="15:1:7:simulated-492760191" transition-magic="0:7;15:1:7:simulated-492760191" on_node="node3" call-id="40" rc-code="7" op-status="0" interval="0" last-rc-change="1795200018" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="fence" type="fence_simulated" class="stonith">
            <lrm_rsc_op id="fence_last_0" operation_key="fence_monitor_0" operation="monitor" transition-key="16:1:7:simulated-492760191" transition-magic="0:7;16:1:7:simulated-492760191" on_node="node3" call-id="41" rc-code="7" op-status="0" interval="0" last-rc-change="1795200015" op-digest="f551693977f94a4fa8883fb70e439592"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
