<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" epoch="7" num_updates="27" admin_epoch="0" have-quorum="1" dc-uuid="3">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="cib-bootstrap-options-have-watchdog" name="have-watchdog" value="false"/>
        <nvpair id="cib-bootstrap-options-dc-version" name="dc-version" value="2.1.5-a3f44794f94"/>
        <nvpair id="cib-bootstrap-options-cluster-infrastructure" name="cluster-infrastructure" value="corosync"/>
      </cluster_property_set>
      <cluster_property_set id="drawn">
        <nvpair id="drawn-start-failure-is-fatal" name="start-failure-is-fatal" value="false"/>
      </cluster_property_set>
      <cluster_property_set id="modes">
        <nvpair id="modes-maintenance-mode" name="maintenance-mode" value="off"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="node1"/>
      <node id="2" uname="node2"/>
      <node id="3" uname="node3">
        <instance_attributes id="nodes-3">
          <nvpair id="nodes-3-standby" name="standby" value="on"/>
        </instance_attributes>
      </node>
    </nodes>
    <resources>
      <clone id="r1">
        <meta_attributes id="r1-meta">
          <nvpair id="r1-meta-clone-max" name="clone-max" value="2"/>
        </meta_attributes>
        <primitive id="r1a" class="ocf" provider="sim" type="Service">
          <operations>
            <op id="r1a-monitor" name="monitor" timeout="15s" interval="10s"/>
          </operations>
        </primitive>
      </clone>
      <group id="r2">
        <primitive id="r2a" class="ocf" provider="sim" type="Service">
          <operations>
            <op id="r2a-monitor" name="monitor" timeout="15s" interval="10s"/>
          </operations>
        </primitive>
        <primitive id="r2b" class="ocf" provider="sim" type="Service">
          <operations>
            <op id="r2b-monitor" name="monitor" timeout="15s" interval="10s"/>
          </operations>
        </primitive>
      </group>
      <primitive id="r3" class="ocf" provider="sim" type="Service">
        <meta_attributes id="r3-meta">
          <nvpair id="r3-meta-allow-migrate" name="allow-migrate" value="true"/>
        </meta_attributes>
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
      <rsc_colocation id="c2" rsc="r2" with-rsc="r1" score="INFINITY"/>
      <rsc_order id="c3" first="r2" first-action="start" then="r3" then-action="start"/>
      <rsc_colocation id="c4" rsc="r3" with-rsc="r2" score="-INFINITY"/>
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
    <node_state id="1" uname="node1" in_ccm="true" crmd="online" join="member" expected="member">
      <transient_attributes id="1">
        <instance_attributes id="status-1">
          <nvpair id="status-1-.feature-set" name="#feature-set" value="3.16.1"/>
          <nvpair id="status-1-fail-count-r1a.monitor_10000" name="fail-count-r1a#monitor_10000" value="1"/>
          <nvpair id="status-1-last-failure-r1a.monitor_10000" name="last-failure-r1a#monitor_10000" value="1795200058"/>
        </instance_attributes>
      </transient_attributes>
      <lrm id="1">
        <lrm_resources>
          <lrm_resource id="r1a" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r1a_last_0" operation_key="r1a_start_0" operation="start" transition-key="22:3:0:simulated-799026772" transition-magic="0:0;22:3:0:simulated-799026772" on_node="node1" call-id="15" rc-code="0" op-status="0" interval="0" last-rc-change="1795200004" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="25;22:3:99026772" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="r1a_monitor_10000" operation_key="r1a_monitor_10000" operation="monitor" transition-key="5:7:0:simulated-547072879" transition-magic="0:7;5:7:0:simulated-547072879" on_node="node1" call-id="27" rc-code="7" op-status="0" interval="10000" last-rc-change="1795200058" op-digest="3ef575c5f050ae086f0f31bc8f085fdc" stream-position="49;5:7:47072879"/>
            <lrm_rsc_op id="r1a_last_failure_0" operation_key="r1a_monitor_10000" operation="monitor" transition-key="5:7:0:simulated-547072879" transition-magic="0:7;5:7:0:simulated-547072879" on_node="node1" call-id="27" rc-code="7" op-status="0" interval="10000" last-rc-change="1795200058" op-digest="3ef575c5f050ae086f0f31bc8f085fdc" stream-position="49;5:7:47072879"/>
          </lrm_resource>
          <lrm_resource id="r2a" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r2a_last_0" operation_key="r2a_start_0" operation="start" transition-key="30:3:0:simulated-799026772" transition-magic="0:0;30:3:0:simulated-799026772" on_node="node1" call-id="17" rc-code="0" op-status="0" interval="0" last-rc-change="1795200004" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="31;30:3:99026772" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="r2a_monitor_10000" operation_key="r2a_monitor_10000" operation="monitor" transition-key="16:6:0:simulated-547072879" transition-magic="0:0;16:6:0:simulated-547072879" on_node="node1" call-id="25" rc-code="0" op-status="0" interval="10000" last-rc-change="1795200058" op-digest="3ef575c5f050ae086f0f31bc8f085fdc" stream-position="46;16:6:47072879"/>
          </lrm_resource>
          <lrm_resource id="r2b" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r2b_last_0" operation_key="r2b_start_0" operation="start" transition-key="32:3:0:simulated-799026772" transition-magic="0:0;32:3:0:simulated-799026772" on_node="node1" call-id="19" rc-code="0" op-status="0" interval="0" last-rc-change="1795200004" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="33;32:3:99026772" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="r2b_monitor_10000" operation_key="r2b_monitor_10000" operation="monitor" transition-key="19:6:0:simulated-547072879" transition-magic="0:0;19:6:0:simulated-547072879" on_node="node1" call-id="26" rc-code="0" op-status="0" interval="10000" last-rc-change="1795200058" op-digest="3ef575c5f050ae086f0f31bc8f085fdc" stream-position="47;19:6:47072879"/>
          </lrm_resource>
          <lrm_resource id="r3" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r3_last_0" operation_key="r3_monitor_0" operation="monitor" transition-key="4:3:7:simulated-799026772" transition-magic="0:7;4:3:7:simulated-799026772" on_node="node1" call-id="8" rc-code="7" op-status="0" interval="0" last-rc-change="1795200002" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="18;4:3:99026772" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="fence" type="fence_simulated" class="stonith">
            <lrm_rsc_op id="fence_last_0" operation_key="fence_stop_0" operation="stop" transition-key="34:7:0:simulated-547072879" transition-magic="0:0;34:7:0:simulated-547072879" on_node="node1" call-id="28" rc-code="0" op-status="0" interval="0" last-rc-change="1795200058" op-digest="f551693977f94a4fa8883fb70e439592" stream-position="54;34:7:47072879"/>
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
            <lrm_rsc_op id="r1a_last_0" operation_key="r1a_monitor_0" operation="monitor" transition-key="1:3:7:simulated-547072879" transition-magic="0:7;1:3:7:simulated-547072879" on_node="node2" call-id="2" rc-code="7" op-status="0" interval="0" last-rc-change="1795200058" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="40;1:3:47072879" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="r2a" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r2a_last_0" operation_key="r2a_monitor_0" operation="monitor" transition-key="2:3:7:simulated-547072879" transition-magic="0:7;2:3:7:simulated-547072879" on_node="node2" call-id="4" rc-code="7" op-status="0" interval="0" last-rc-change="1795200058" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="41;2:3:47072879" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="r2b" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r2b_last_0" operation_key="r2b_monitor_0" operation="monitor" transition-key="3:3:7:simulated-547072879" transition-magic="0:7;3:3:7:simulated-547072879" on_node="node2" call-id="6" rc-code="7" op-status="0" interval="0" last-rc-change="1795200058" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="42;3:3:47072879" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="r3" type="Service" class="ocf" provider="sim" migration-source="3">
            <lrm_rsc_op id="r3_last_0" operation_key="r3_monitor_0" operation="monitor" transition-key="4:3:7:simulated-547072879" transition-magic="0:7;4:3:7:simulated-547072879" on_node="node2" call-id="8" rc-code="7" op-status="0" interval="0" last-rc-change="1795200058" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="43;4:3:47072879" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="fence" type="fence_simulated" class="stonith">
            <lrm_rsc_op id="fence_last_0" operation_key="fence_monitor_0" operation="monitor" transition-key="7:4:7:simulated-547072879" transition-magic="0:7;7:4:7:simulated-547072879" on_node="node2" call-id="12" rc-code="7" op-status="0" interval="0" last-rc-change="1795200058" op-digest="f551693977f94a4fa8883fb70e439592" stream-position="45;7:4:47072879"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="3" uname="node3" in_ccm="true" crmd="online" join="member" expected="member">
      <transient_attributes id="3">
        <instance_attributes id="status-3">
          <nvpair id="status-3-.feature-set" name="#feature-set" value="3.16.1"/>
        </instance_attributes>
      </transient_attributes>
      <lrm id="3">
        <lrm_resources>
          <lrm_resource id="r1a" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r1a_last_0" operation_key="r1a_stop_0" operation="stop" transition-key="6:7:0:simulated-547072879" transition-magic="0:0;6:7:0:simulated-547072879" on_node="node3" call-id="29" rc-code="0" op-status="0" interval="0" last-rc-change="1795200058" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="50;6:7:47072879" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="r2a" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r2a_last_0" operation_key="r2a_monitor_0" operation="monitor" transition-key="16:3:7:simulated-799026772" transition-magic="0:7;16:3:7:simulated-799026772" on_node="node3" call-id="4" rc-code="7" op-status="0" interval="0" last-rc-change="1795200002" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="4;16:3:99026772" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="r2b" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r2b_last_0" operation_key="r2b_monitor_0" operation="monitor" transition-key="17:3:7:simulated-799026772" transition-magic="0:7;17:3:7:simulated-799026772" on_node="node3" call-id="6" rc-code="7" op-status="0" interval="0" last-rc-change="1795200002" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="7;17:3:99026772" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="r3" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r3_last_0" operation_key="r3_start_0" operation="start" transition-key="22:7:0:simulated-799026772" transition-magic="0:0;22:7:0:simulated-799026772" on_node="node3" call-id="20" rc-code="0" op-status="0" interval="0" last-rc-change="1795200008" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="38;22:7:99026772" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="r3_migrate_to_0" operation_key="r3_migrate_to_0" operation="migrate_to" transition-key="24:7:0:simulated-547072879" transition-magic="0:0;24:7:0:simulated-547072879" on_node="node3" call-id="30" rc-code="0" op-status="0" interval="0" last-rc-change="1795200058" migrate_source="node3" migrate_target="node2" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="55;24:7:47072879" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="fence" type="fence_simulated" class="stonith">
            <lrm_rsc_op id="fence_last_0" operation_key="fence_monitor_0" operation="monitor" transition-key="21:3:7:simulated-799026772" transition-magic="0:7;21:3:7:simulated-799026772" on_node="node3" call-id="14" rc-code="7" op-status="0" interval="0" last-rc-change="1795200002" op-digest="f551693977f94a4fa8883fb70e439592" stream-position="13;21:3:99026772"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
