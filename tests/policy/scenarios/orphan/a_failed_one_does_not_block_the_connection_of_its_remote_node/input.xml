<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" epoch="18" num_updates="7" admin_epoch="0" have-quorum="1" dc-uuid="1">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="cib-bootstrap-options-have-watchdog" name="have-watchdog" value="false"/>
        <nvpair id="cib-bootstrap-options-dc-version" name="dc-version" value="2.1.5-a3f44794f94"/>
        <nvpair id="cib-bootstrap-options-cluster-infrastructure" name="cluster-infrastructure" value="corosync"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="node1">
        <instance_attributes id="nodes-1">
          <nvpair id="nodes-1-standby" name="standby" value="off"/>
        </instance_attributes>
      </node>
      <node id="2" uname="node2">
        <instance_attributes id="nodes-2">
          <nvpair id="nodes-2-standby" name="standby" value="off"/>
        </instance_attributes>
      </node>
    </nodes>
    <resources>
      <primitive id="remote2" class="ocf" provider="pacemaker" type="remote">
        <operations>
          <op id="remote2-monitor" name="monitor" timeout="15s" interval="10s"/>
        </operations>
      </primitive>
      <primitive id="fence" class="stonith" type="fence_simulated">
        <instance_attributes id="fence-parameters">
          <nvpair id="fence-parameters-pcmk_host_list" name="pcmk_host_list" value="node1 node2 remote1 remote2"/>
        </instance_attributes>
      </primitive>
      <primitive id="r3-new" class="ocf" provider="sim" type="Service">
        <operations>
          <op id="r3-new-monitor" name="monitor" timeout="15s" interval="10s"/>
        </operations>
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
    <node_state id="1" uname="node1" in_ccm="true" crmd="online" join="member" expected="member">
      <transient_attributes id="1">
        <instance_attributes id="status-1">
          <nvpair id="status-1-.feature-set" name="#feature-set" value="3.16.1"/>
          <nvpair id="status-1-.systole-version" name="#systole-version" value="0.3.0"/>
          <nvpair id="status-1-fail-count-remote2.monitor_10000" name="fail-count-remote2#monitor_10000" value="1"/>
          <nvpair id="status-1-last-failure-remote2.monitor_10000" name="last-failure-remote2#monitor_10000" value="1795200027"/>
        </instance_attributes>
      </transient_attributes>
      <lrm id="1">
        <lrm_resources>
          <lrm_resource id="r3" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r3_last_0" operation_key="r3_monitor_0" operation="monitor" transition-key="3:3:7:simulated-47597152" transition-magic="0:7;3:3:7:simulated-47597152" on_node="node1" call-id="6" rc-code="7" op-status="0" interval="0" last-rc-change="1795200002" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="7;3:3:47597152" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="r5" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r5_last_0" operation_key="r5_monitor_0" operation="monitor" transition-key="5:3:7:simulated-47597152" transition-magic="0:7;5:3:7:simulated-47597152" on_node="node1" call-id="10" rc-code="7" op-status="0" interval="0" last-rc-change="1795200002" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="13;5:3:47597152" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="fence" type="fence_simulated" class="stonith">
            <lrm_rsc_op id="fence_last_0" operation_key="fence_stop_0" operation="stop" transition-key="29:10:0:simulated-505431930" transition-magic="0:0;29:10:0:simulated-505431930" on_node="node1" call-id="31" rc-code="0" op-status="0" interval="0" last-rc-change="1795200026" op-digest="42d35d8b3b3de8feb72c01b49a1a53a1" stream-position="131;29:10:05431930"/>
          </lrm_resource>
          <lrm_resource id="r4a" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r4a_last_0" operation_key="r4a_stop_0" operation="stop" transition-key="14:7:0:simulated-356310433" transition-magic="0:0;14:7:0:simulated-356310433" on_node="node1" call-id="26" rc-code="0" op-status="0" interval="0" last-rc-change="1795200021" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="86;14:7:56310433" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="r4a_monitor_10000" operation_key="r4a_monitor_10000" operation="monitor" transition-key="13:2:0:simulated-356310433" transition-magic="0:0;13:2:0:simulated-356310433" on_node="node1" call-id="24" rc-code="0" op-status="0" interval="10000" last-rc-change="1795200016" op-digest="3ef575c5f050ae086f0f31bc8f085fdc" stream-position="80;13:2:56310433"/>
          </lrm_resource>
          <lrm_resource id="r3-new" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r3-new_last_0" operation_key="r3-new_monitor_0" operation="monitor" transition-key="12:15:7:simulated-356310433" transition-magic="0:7;12:15:7:simulated-356310433" on_node="node1" call-id="30" rc-code="7" op-status="0" interval="0" last-rc-change="1795200022" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="112;12:15:56310433" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="remote2" type="remote" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="remote2_last_0" operation_key="remote2_start_0" operation="start" transition-key="25:4:0:simulated-505431930" transition-magic="0:0;25:4:0:simulated-505431930" on_node="node1" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1795200025" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="119;25:4:05431930"/>
            <lrm_rsc_op id="remote2_monitor_10000" operation_key="remote2_monitor_10000" operation="monitor" transition-key="26:4:0:simulated-505431930" transition-magic="4:1;26:4:0:simulated-505431930" on_node="node1" call-id="4" rc-code="1" op-status="4" interval="10000" last-rc-change="1795200027" op-digest="3ef575c5f050ae086f0f31bc8f085fdc" stream-position="120;26:4:05431930"/>
            <lrm_rsc_op id="remote2_last_failure_0" operation_key="remote2_monitor_10000" operation="monitor" transition-key="26:4:0:simulated-505431930" transition-magic="4:1;26:4:0:simulated-505431930" on_node="node1" call-id="4" rc-code="1" op-status="4" interval="10000" last-rc-change="1795200027" op-digest="3ef575c5f050ae086f0f31bc8f085fdc" stream-position="120;26:4:05431930"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="2" uname="node2" in_ccm="true" crmd="online" join="member" expected="member">
      <transient_attributes id="2">
        <instance_attributes id="status-2">
          <nvpair id="status-2-.feature-set" name="#feature-set" value="3.16.1"/>
          <nvpair id="status-2-.systole-version" name="#systole-version" value="0.3.0"/>
        </instance_attributes>
      </transient_attributes>
      <lrm id="2">
        <lrm_resources>
          <lrm_resource id="r4a" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r4a_last_0" operation_key="r4a_monitor_0" operation="monitor" transition-key="9:8:7:simulated-505431930" transition-magic="0:7;9:8:7:simulated-505431930" on_node="node2" call-id="6" rc-code="7" op-status="0" interval="0" last-rc-change="1795200026" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="125;9:8:05431930" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="r5" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r5_last_0" operation_key="r5_monitor_0" operation="monitor" transition-key="10:8:7:simulated-505431930" transition-magic="0:7;10:8:7:simulated-505431930" on_node="node2" call-id="8" rc-code="7" op-status="0" interval="0" last-rc-change="1795200026" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="126;10:8:05431930" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="remote2" type="remote" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="remote2_last_0" operation_key="remote2_monitor_0" operation="monitor" transition-key="12:8:7:simulated-505431930" transition-magic="0:7;12:8:7:simulated-505431930" on_node="node2" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1795200026" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="128;12:8:05431930"/>
          </lrm_resource>
          <lrm_resource id="fence" type="fence_simulated" class="stonith">
            <lrm_rsc_op id="fence_last_0" operation_key="fence_monitor_0" operation="monitor" transition-key="13:8:7:simulated-505431930" transition-magic="0:7;13:8:7:simulated-505431930" on_node="node2" call-id="10" rc-code="7" op-status="0" interval="0" last-rc-change="1795200026" op-digest="42d35d8b3b3de8feb72c01b49a1a53a1" stream-position="129;13:8:05431930"/>
          </lrm_resource>
          <lrm_resource id="r3-new" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r3-new_last_0" operation_key="r3-new_monitor_0" operation="monitor" transition-key="14:8:7:simulated-505431930" transition-magic="0:7;14:8:7:simulated-505431930" on_node="node2" call-id="12" rc-code="7" op-status="0" interval="0" last-rc-change="1795200026" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="130;14:8:05431930" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="remote2" uname="remote2" remote_node="true" in_ccm="true" node_fenced="0">
      <lrm id="remote2">
        <lrm_resources>
          <lrm_resource id="r3" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r3_last_0" operation_key="r3_stop_0" operation="stop" transition-key="33:4:0:simulated-505431930" transition-magic="0:1;33:4:0:simulated-505431930" on_node="remote2" call-id="27" rc-code="1" op-status="0" interval="0" last-rc-change="1795200025" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="122;33:4:05431930" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="r3_last_failure_0" operation_key="r3_stop_0" operation="stop" transition-key="33:4:0:simulated-505431930" transition-magic="0:1;33:4:0:simulated-505431930" on_node="remote2" call-id="27" rc-code="1" op-status="0" interval="0" last-rc-change="1795200025" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="122;33:4:05431930"/>
          </lrm_resource>
          <lrm_resource id="r4a" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r4a_last_0" operation_key="r4a_monitor_0" operation="monitor" transition-key="25:3:7:simulated-47597152" transition-magic="0:7;25:3:7:simulated-47597152" on_node="remote2" call-id="8" rc-code="7" op-status="0" interval="0" last-rc-change="1795200003" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="28;25:3:47597152" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="r5" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r5_last_0" operation_key="r5_monitor_0" operation="monitor" transition-key="26:3:7:simulated-47597152" transition-magic="0:7;26:3:7:simulated-47597152" on_node="remote2" call-id="10" rc-code="7" op-status="0" interval="0" last-rc-change="1795200003" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="31;26:3:47597152" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="r3-new" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r3-new_last_0" operation_key="r3-new_monitor_0" operation="monitor" transition-key="15:13:7:simulated-356310433" transition-magic="0:0;15:13:7:simulated-356310433" on_node="remote2" call-id="22" rc-code="0" op-status="0" interval="0" last-rc-change="1795200022" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="103;15:13:56310433" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="r3-new_last_failure_0" operation_key="r3-new_monitor_0" operation="monitor" transition-key="15:13:7:simulated-356310433" transition-magic="0:0;15:13:7:simulated-356310433" on_node="remote2" call-id="22" rc-code="0" op-status="0" interval="0" last-rc-change="1795200022" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="103;15:13:56310433"/>
            <lrm_rsc_op id="r3-new_monitor_10000" operation_key="r3-new_monitor_10000" operation="monitor" transition-key="32:4:0:simulated-505431930" transition-magic="0:0;32:4:0:simulated-505431930" on_node="remote2" call-id="26" rc-code="0" op-status="0" interval="10000" last-rc-change="1795200025" op-digest="3ef575c5f050ae086f0f31bc8f085fdc" stream-position="121;32:4:05431930"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
      <transient_attributes id="remote2">
        <instance_attributes id="status-remote2">
          <nvpair id="status-remote2-fail-count-r3.stop_0" name="fail-count-r3#stop_0" value="INFINITY"/>
          <nvpair id="status-remote2-last-failure-r3.stop_0" name="last-failure-r3#stop_0" value="1795200025"/>
        </instance_attributes>
      </transient_attributes>
    </node_state>
  </status>
</cib>
