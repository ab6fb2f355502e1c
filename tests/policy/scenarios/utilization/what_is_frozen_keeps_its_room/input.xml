<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" epoch="6" num_updates="2" admin_epoch="0" have-quorum="1" dc-uuid="1">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="cib-bootstrap-options-have-watchdog" name="have-watchdog" value="false"/>
        <nvpair id="cib-bootstrap-options-dc-version" name="dc-version" value="2.1.5-a3f44794f94"/>
        <nvpair id="cib-bootstrap-options-cluster-infrastructure" name="cluster-infrastructure" value="corosync"/>
      </cluster_property_set>
      <cluster_property_set id="drawn">
        <nvpair id="drawn-placement-strategy" name="placement-strategy" value="balanced"/>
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
      <node id="remote1" uname="remote1" type="remote">
        <utilization id="remote1-capacity">
          <nvpair id="remote1-capacity-cpu" name="cpu" value="5"/>
        </utilization>
      </node>
      <node id="remote2" uname="remote2" type="remote">
        <utilization id="remote2-capacity">
          <nvpair id="remote2-capacity-cpu" name="cpu" value="5"/>
        </utilization>
      </node>
    </nodes>
    <resources>
      <clone id="r1">
        <meta_attributes id="r1-meta">
          <nvpair id="r1-meta-clone-max" name="clone-max" value="2"/>
          <nvpair id="r1-meta-promotable" name="promotable" value="true"/>
          <nvpair id="r1-meta-interleave" name="interleave" value="true"/>
        </meta_attributes>
        <primitive id="r1a" class="ocf" provider="sim" type="Service">
          <operations>
            <op id="r1a-monitor" name="monitor" timeout="15s" interval="10s"/>
            <op id="r1a-monitorPromoted" name="monitor" timeout="15s" interval="9s" role="Promoted"/>
          </operations>
        </primitive>
      </clone>
      <primitive id="r2" class="ocf" provider="sim" type="Service">
        <utilization id="r2-load">
          <nvpair id="r2-load-cpu" name="cpu" value="2"/>
        </utilization>
        <operations>
          <op id="r2-monitor" name="monitor" timeout="15s" interval="10s"/>
        </operations>
      </primitive>
      <primitive id="r3" class="ocf" provider="sim" type="Service">
        <meta_attributes id="r3-meta">
          <nvpair id="r3-meta-allow-migrate" name="allow-migrate" value="true"/>
        </meta_attributes>
        <utilization id="r3-load">
          <nvpair id="r3-load-cpu" name="cpu" value="2"/>
        </utilization>
        <operations>
          <op id="r3-monitor" name="monitor" timeout="15s" interval="10s"/>
        </operations>
        <instance_attributes id="r3-values">
          <nvpair id="r3-values-p" name="p" value="3"/>
        </instance_attributes>
      </primitive>
      <group id="r4">
        <primitive id="r4a" class="ocf" provider="sim" type="Service">
          <utilization id="r4a-load">
            <nvpair id="r4a-load-cpu" name="cpu" value="2"/>
          </utilization>
          <operations>
            <op id="r4a-monitor" name="monitor" timeout="15s" interval="10s"/>
          </operations>
        </primitive>
        <primitive id="r5" class="ocf" provider="sim" type="Service">
          <utilization id="r5-load">
            <nvpair id="r5-load-cpu" name="cpu" value="2"/>
          </utilization>
          <operations>
            <op id="r5-monitor" name="monitor" timeout="15s" interval="10s"/>
          </operations>
        </primitive>
      </group>
      <primitive id="remote1" class="ocf" provider="pacemaker" type="remote">
        <operations>
          <op id="remote1-monitor" name="monitor" timeout="15s" interval="10s"/>
        </operations>
      </primitive>
      <primitive id="remote2" class="ocf" provider="pacemaker" type="remote">
        <operations>
          <op id="remote2-monitor" name="monitor" timeout="15s" interval="10s"/>
        </operations>
      </primitive>
      <primitive id="fence" class="stonith" type="fence_simulated">
        <instance_attributes id="fence-parameters">
          <nvpair id="fence-parameters-pcmk_host_list" name="pcmk_host_list" value="node1 node2 remote1 remote2"/>
          <nvpair id="fence-parameters-pcmk_delay_base" name="pcmk_delay_base" value="node1:2s"/>
        </instance_attributes>
      </primitive>
    </resources>
    <constraints>
      <rsc_order id="c1" first="r1" first-action="start" then="r2" then-action="start"/>
      <rsc_location id="r1-not-remote1" rsc="r1" node="remote1" score="-INFINITY"/>
      <rsc_location id="r1-not-remote2" rsc="r1" node="remote2" score="-INFINITY"/>
      <rsc_ticket id="r3-ticket" rsc="r3" ticket="ticket" loss-policy="freeze"/>
      <rsc_location id="r2-ban" rsc="r2" node="remote2" score="-INFINITY"/>
    </constraints>
    <rsc_defaults>
      <meta_attributes id="resource-defaults">
        <nvpair id="resource-defaults-resource-stickiness" name="resource-stickiness" value="1"/>
      </meta_attributes>
    </rsc_defaults>
    <op_defaults>
      <meta_attributes id="op-defaults">
        <nvpair id="op-defaults-timeout" name="timeout" value="70s"/>
      </meta_attributes>
    </op_defaults>
  </configuration>
  <status>
    <node_state id="1" uname="node1" in_ccm="true" crmd="online" join="member" expected="member" cib-conflicts="" cib-disk-error="cannot write '/simulated-disk/cib.last.new': No space left on device">
      <transient_attributes id="1">
        <instance_attributes id="status-1">
          <nvpair id="status-1-.feature-set" name="#feature-set" value="3.16.1"/>
          <nvpair id="status-1-master-r1a" name="master-r1a" value="8"/>
        </instance_attributes>
      </transient_attributes>
      <lrm id="1">
        <lrm_resources>
          <lrm_resource id="r1a" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r1a_last_0" operation_key="r1a_promote_0" operation="promote" transition-key="23:14:0:simulated-897120634" transition-magic="0:0;23:14:0:simulated-897120634" on_node="node1" call-id="18" rc-code="0" op-status="0" interval="0" last-rc-change="1795200007" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="41;23:14:97120634" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="r1a_monitor_9000" operation_key="r1a_monitor_9000" operation="monitor" transition-key="24:14:8:simulated-897120634" transition-magic="0:8;24:14:8:simulated-897120634" on_node="node1" call-id="19" rc-code="8" op-status="0" interval="9000" last-rc-change="1795200007" op-digest="3ef575c5f050ae086f0f31bc8f085fdc" stream-position="43;24:14:97120634"/>
          </lrm_resource>
          <lrm_resource id="r2" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r2_last_0" operation_key="r2_monitor_0" operation="monitor" transition-key="1:3:7:simulated-897120634" transition-magic="0:7;1:3:7:simulated-897120634" on_node="node1" call-id="4" rc-code="7" op-status="0" interval="0" last-rc-change="1795200002" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="4;1:3:97120634" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="r3" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r3_last_0" operation_key="r3_monitor_0" operation="monitor" transition-key="8:3:7:simulated-897120634" transition-magic="0:7;8:3:7:simulated-897120634" on_node="node1" call-id="6" rc-code="7" op-status="0" interval="0" last-rc-change="1795200002" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="8;8:3:97120634" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="r4a" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r4a_last_0" operation_key="r4a_start_0" operation="start" transition-key="21:8:0:simulated-897120634" transition-magic="0:0;21:8:0:simulated-897120634" on_node="node1" call-id="14" rc-code="0" op-status="0" interval="0" last-rc-change="1795200005" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="35;21:8:97120634" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="r4a_monitor_10000" operation_key="r4a_monitor_10000" operation="monitor" transition-key="15:12:0:simulated-897120634" transition-magic="0:0;15:12:0:simulated-897120634" on_node="node1" call-id="15" rc-code="0" op-status="0" interval="10000" last-rc-change="1795200006" op-digest="3ef575c5f050ae086f0f31bc8f085fdc" stream-position="37;15:12:97120634"/>
          </lrm_resource>
          <lrm_resource id="r5" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r5_last_0" operation_key="r5_start_0" operation="start" transition-key="16:12:0:simulated-897120634" transition-magic="0:0;16:12:0:simulated-897120634" on_node="node1" call-id="16" rc-code="0" op-status="0" interval="0" last-rc-change="1795200005" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="38;16:12:97120634" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="r5_monitor_10000" operation_key="r5_monitor_10000" operation="monitor" transition-key="17:12:0:simulated-897120634" transition-magic="0:0;17:12:0:simulated-897120634" on_node="node1" call-id="17" rc-code="0" op-status="0" interval="10000" last-rc-change="1795200006" op-digest="3ef575c5f050ae086f0f31bc8f085fdc" stream-position="39;17:12:97120634"/>
          </lrm_resource>
          <lrm_resource id="remote1" type="remote" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="remote1_last_0" operation_key="remote1_start_0" operation="start" transition-key="40:4:0:simulated-897120634" transition-magic="0:0;40:4:0:simulated-897120634" on_node="node1" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1795200002" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="15;40:4:97120634"/>
            <lrm_rsc_op id="remote1_monitor_10000" operation_key="remote1_monitor_10000" operation="monitor" transition-key="41:4:0:simulated-897120634" transition-magic="0:0;41:4:0:simulated-897120634" on_node="node1" call-id="3" rc-code="0" op-status="0" interval="10000" last-rc-change="1795200002" op-digest="3ef575c5f050ae086f0f31bc8f085fdc" stream-position="16;41:4:97120634"/>
          </lrm_resource>
          <lrm_resource id="fence" type="fence_simulated" class="stonith">
            <lrm_rsc_op id="fence_last_0" operation_key="fence_monitor_0" operation="monitor" transition-key="5:4:7:simulated-897120634" transition-magic="0:7;5:4:7:simulated-897120634" on_node="node1" call-id="12" rc-code="7" op-status="0" interval="0" last-rc-change="1795200002" op-digest="3106743faa810ac7e7cf41594b8f2ce2" stream-position="17;5:4:97120634"/>
          </lrm_resource>
          <lrm_resource id="remote2" type="remote" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="remote2_last_0" operation_key="remote2_monitor_0" operation="monitor" transition-key="2:8:7:simulated-897120634" transition-magic="0:7;2:8:7:simulated-897120634" on_node="node1" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1795200005" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="24;2:8:97120634"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="2" uname="node2" in_ccm="true" crmd="online" join="member" expected="member" cib-conflicts="" cib-disk-error="cannot write '/simulated-disk/systole-stamps.new': No space left on device">
      <transient_attributes id="2">
        <instance_attributes id="status-2">
          <nvpair id="status-2-.feature-set" name="#feature-set" value="3.16.1"/>
          <nvpair id="status-2-master-r1a" name="master-r1a" value="1"/>
        </instance_attributes>
      </transient_attributes>
      <lrm id="2">
        <lrm_resources>
          <lrm_resource id="r1a" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r1a_last_0" operation_key="r1a_start_0" operation="start" transition-key="29:8:0:simulated-897120634" transition-magic="0:0;29:8:0:simulated-897120634" on_node="node2" call-id="14" rc-code="0" op-status="0" interval="0" last-rc-change="1795200005" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="32;29:8:97120634" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="r1a_monitor_10000" operation_key="r1a_monitor_10000" operation="monitor" transition-key="27:14:0:simulated-897120634" transition-magic="0:0;27:14:0:simulated-897120634" on_node="node2" call-id="15" rc-code="0" op-status="0" interval="10000" last-rc-change="1795200007" op-digest="3ef575c5f050ae086f0f31bc8f085fdc" stream-position="40;27:14:97120634"/>
          </lrm_resource>
          <lrm_resource id="r2" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r2_last_0" operation_key="r2_monitor_0" operation="monitor" transition-key="9:3:7:simulated-897120634" transition-magic="0:7;9:3:7:simulated-897120634" on_node="node2" call-id="4" rc-code="7" op-status="0" interval="0" last-rc-change="1795200002" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="3;9:3:97120634" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="r3" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r3_last_0" operation_key="r3_monitor_0" operation="monitor" transition-key="16:3:7:simulated-897120634" transition-magic="0:7;16:3:7:simulated-897120634" on_node="node2" call-id="6" rc-code="7" op-status="0" interval="0" last-rc-change="1795200002" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="5;16:3:97120634" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="r4a" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r4a_last_0" operation_key="r4a_monitor_0" operation="monitor" transition-key="10:3:7:simulated-897120634" transition-magic="0:7;10:3:7:simulated-897120634" on_node="node2" call-id="8" rc-code="7" op-status="0" interval="0" last-rc-change="1795200002" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="6;10:3:97120634" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="r5" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r5_last_0" operation_key="r5_monitor_0" operation="monitor" transition-key="11:3:7:simulated-897120634" transition-magic="0:7;11:3:7:simulated-897120634" on_node="node2" call-id="10" rc-code="7" op-status="0" interval="0" last-rc-change="1795200002" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="7;11:3:97120634" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="remote1" type="remote" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="remote1_last_0" operation_key="remote1_monitor_0" operation="monitor" transition-key="13:3:7:simulated-897120634" transition-magic="0:7;13:3:7:simulated-897120634" on_node="node2" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1795200002" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="10;13:3:97120634"/>
          </lrm_resource>
          <lrm_resource id="remote2" type="remote" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="remote2_last_0" operation_key="remote2_start_0" operation="start" transition-key="41:8:0:simulated-897120634" transition-magic="0:0;41:8:0:simulated-897120634" on_node="node2" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1795200005" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="25;41:8:97120634"/>
            <lrm_rsc_op id="remote2_monitor_10000" operation_key="remote2_monitor_10000" operation="monitor" transition-key="42:8:0:simulated-897120634" transition-magic="0:0;42:8:0:simulated-897120634" on_node="node2" call-id="3" rc-code="0" op-status="0" interval="10000" last-rc-change="1795200005" op-digest="3ef575c5f050ae086f0f31bc8f085fdc" stream-position="36;42:8:97120634"/>
          </lrm_resource>
          <lrm_resource id="fence" type="fence_simulated" class="stonith">
            <lrm_rsc_op id="fence_last_0" operation_key="fence_start_0" operation="start" transition-key="44:4:0:simulated-897120634" transition-magic="0:0;44:4:0:simulated-897120634" on_node="node2" call-id="13" rc-code="0" op-status="0" interval="0" last-rc-change="1795200002" op-digest="3106743faa810ac7e7cf41594b8f2ce2" stream-position="18;44:4:97120634"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <tickets>
      <ticket_state id="ticket" granted="false"/>
    </tickets>
    <node_state id="remote1" uname="remote1" remote_node="true" in_ccm="true" node_fenced="0">
      <lrm id="remote1">
        <lrm_resources>
          <lrm_resource id="r1a" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r1a_last_0" operation_key="r1a_monitor_0" operation="monitor" transition-key="7:8:7:simulated-897120634" transition-magic="0:7;7:8:7:simulated-897120634" on_node="remote1" call-id="2" rc-code="7" op-status="0" interval="0" last-rc-change="1795200003" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="19;7:8:97120634" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="r2" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r2_last_0" operation_key="r2_start_0" operation="start" transition-key="36:14:0:simulated-897120634" transition-magic="0:0;36:14:0:simulated-897120634" on_node="remote1" call-id="11" rc-code="0" op-status="0" interval="0" last-rc-change="1795200007" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="42;36:14:97120634" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="r2_monitor_10000" operation_key="r2_monitor_10000" operation="monitor" transition-key="37:14:0:simulated-897120634" transition-magic="0:0;37:14:0:simulated-897120634" on_node="remote1" call-id="12" rc-code="0" op-status="0" interval="10000" last-rc-change="1795200007" op-digest="3ef575c5f050ae086f0f31bc8f085fdc" stream-position="44;37:14:97120634"/>
          </lrm_resource>
          <lrm_resource id="r3" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r3_last_0" operation_key="r3_monitor_0" operation="monitor" transition-key="4:8:7:simulated-897120634" transition-magic="0:7;4:8:7:simulated-897120634" on_node="remote1" call-id="6" rc-code="7" op-status="0" interval="0" last-rc-change="1795200003" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="21;4:8:97120634" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="r4a" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r4a_last_0" operation_key="r4a_monitor_0" operation="monitor" transition-key="5:8:7:simulated-897120634" transition-magic="0:7;5:8:7:simulated-897120634" on_node="remote1" call-id="8" rc-code="7" op-status="0" interval="0" last-rc-change="1795200005" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="22;5:8:97120634" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="r5" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r5_last_0" operation_key="r5_monitor_0" operation="monitor" transition-key="6:8:7:simulated-897120634" transition-magic="0:7;6:8:7:simulated-897120634" on_node="remote1" call-id="10" rc-code="7" op-status="0" interval="0" last-rc-change="1795200005" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="23;6:8:97120634" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="remote2" uname="remote2" remote_node="true" in_ccm="true" node_fenced="0">
      <lrm id="remote2">
        <lrm_resources>
          <lrm_resource id="r1a" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r1a_last_0" operation_key="r1a_monitor_0" operation="monitor" transition-key="12:8:7:simulated-897120634" transition-magic="0:7;12:8:7:simulated-897120634" on_node="remote2" call-id="2" rc-code="7" op-status="0" interval="0" last-rc-change="1795200005" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="26;12:8:97120634" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="r2" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r2_last_0" operation_key="r2_monitor_0" operation="monitor" transition-key="8:8:7:simulated-897120634" transition-magic="0:7;8:8:7:simulated-897120634" on_node="remote2" call-id="4" rc-code="7" op-status="0" interval="0" last-rc-change="1795200005" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="27;8:8:97120634" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="r3" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r3_last_0" operation_key="r3_start_0" operation="start" transition-key="19:8:0:simulated-897120634" transition-magic="0:0;19:8:0:simulated-897120634" on_node="remote2" call-id="9" rc-code="0" op-status="0" interval="0" last-rc-change="1795200005" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="30;19:8:97120634" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="r3_monitor_10000" operation_key="r3_monitor_10000" operation="monitor" transition-key="20:8:0:simulated-897120634" transition-magic="0:0;20:8:0:simulated-897120634" on_node="remote2" call-id="10" rc-code="0" op-status="0" interval="10000" last-rc-change="1795200005" op-digest="3ef575c5f050ae086f0f31bc8f085fdc" stream-position="31;20:8:97120634"/>
          </lrm_resource>
          <lrm_resource id="r5" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r5_last_0" operation_key="r5_monitor_0" operation="monitor" transition-key="11:8:7:simulated-897120634" transition-magic="0:7;11:8:7:simulated-897120634" on_node="remote2" call-id="12" rc-code="7" op-status="0" interval="0" last-rc-change="1795200005" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="34;11:8:97120634" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="r4a" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r4a_last_0" operation_key="r4a_monitor_0" operation="monitor" transition-key="9:15:7:simulated-897120634" transition-magic="0:7;9:15:7:simulated-897120634" on_node="remote2" call-id="15" rc-code="7" op-status="0" interval="0" last-rc-change="1795200010" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="45;9:15:97120634" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
