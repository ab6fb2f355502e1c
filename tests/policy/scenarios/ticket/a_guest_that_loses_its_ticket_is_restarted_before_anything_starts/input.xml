<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" epoch="11" num_updates="22" admin_epoch="0" have-quorum="1" dc-uuid="2">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="cib-bootstrap-options-have-watchdog" name="have-watchdog" value="false"/>
        <nvpair id="cib-bootstrap-options-dc-version" name="dc-version" value="2.1.5-a3f44794f94"/>
        <nvpair id="cib-bootstrap-options-cluster-infrastructure" name="cluster-infrastructure" value="corosync"/>
      </cluster_property_set>
      <cluster_property_set id="drawn">
        <nvpair id="drawn-no-quorum-policy" name="no-quorum-policy" value="freeze"/>
        <nvpair id="drawn-stonith-action" name="stonith-action" value="off"/>
        <nvpair id="drawn-priority-fencing-delay" name="priority-fencing-delay" value="3s"/>
        <nvpair id="drawn-fence-reaction" name="fence-reaction" value="panic"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="node1">
        <instance_attributes id="nodes-1">
          <nvpair id="nodes-1-standby" name="standby" value="off"/>
        </instance_attributes>
      </node>
      <node id="2" uname="node2"/>
    </nodes>
    <resources>
      <primitive id="r2" class="ocf" provider="sim" type="Service">
        <operations>
          <op id="r2-monitor" name="monitor" timeout="15s" interval="10s"/>
        </operations>
      </primitive>
      <primitive id="r3" class="ocf" provider="sim" type="Service">
        <meta_attributes id="r3-meta">
          <nvpair id="r3-meta-allow-migrate" name="allow-migrate" value="true"/>
        </meta_attributes>
        <operations>
          <op id="r3-monitor" name="monitor" timeout="15s" interval="10s"/>
        </operations>
      </primitive>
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
        <meta_attributes id="fence-meta">
          <nvpair id="fence-meta-provides" name="provides" value="unfencing"/>
        </meta_attributes>
        <instance_attributes id="fence-parameters">
          <nvpair id="fence-parameters-pcmk_host_list" name="pcmk_host_list" value="node1 node2 guest1"/>
          <nvpair id="fence-parameters-devices" name="devices" value="8"/>
        </instance_attributes>
      </primitive>
    </resources>
    <constraints>
      <rsc_ticket id="r2-ticket" rsc="r2" ticket="ticket" loss-policy="fence"/>
    </constraints>
    <rsc_defaults>
      <meta_attributes id="resource-defaults">
        <nvpair id="resource-defaults-resource-stickiness" name="resource-stickiness" value="1"/>
        <nvpair id="resource-defaults-priority" name="priority" value="1"/>
      </meta_attributes>
    </rsc_defaults>
    <op_defaults>
      <meta_attributes id="op-defaults">
        <nvpair id="op-defaults-timeout" name="timeout" value="70s"/>
      </meta_attributes>
    </op_defaults>
  </configuration>
  <status>
    <node_state id="2" uname="node2" in_ccm="true" crmd="online" join="member" expected="member">
      <transient_attributes id="2">
        <instance_attributes id="status-2">
          <nvpair id="status-2-.feature-set" name="#feature-set" value="3.16.1"/>
          <nvpair id="status-2-.node-unfenced" name="#node-unfenced" value="1795200048"/>
          <nvpair id="status-2-.digests-all" name="#digests-all" value="fence:fence_simulated:67ed049fb6311110697b57af96038d42,"/>
          <nvpair id="status-2-.digests-secure" name="#digests-secure" value="fence:fence_simulated:d017292e422d906b12477a319d7d3116,"/>
        </instance_attributes>
      </transient_attributes>
      <lrm id="2">
        <lrm_resources>
          <lrm_resource id="guest1" type="remote" class="ocf" provider="pacemaker" container="r4">
            <lrm_rsc_op id="guest1_last_0" operation_key="guest1_monitor_0" operation="monitor" transition-key="15:1:7:simulated-713659688" transition-magic="0:7;15:1:7:simulated-713659688" on_node="node2" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1795200043" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="1;15:1:13659688"/>
          </lrm_resource>
          <lrm_resource id="r2" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r2_last_0" operation_key="r2_monitor_0" operation="monitor" transition-key="9:13:7:simulated-713659688" transition-magic="0:7;9:13:7:simulated-713659688" on_node="node2" call-id="12" rc-code="7" op-status="0" interval="0" last-rc-change="1795200048" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="11;9:13:13659688" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="r3" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r3_last_0" operation_key="r3_monitor_0" operation="monitor" transition-key="10:13:7:simulated-713659688" transition-magic="-1:193;10:13:7:simulated-713659688" on_node="node2" call-id="-1" rc-code="193" op-status="-1" interval="0" last-rc-change="1795200048" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="12;10:13:13659688"/>
          </lrm_resource>
          <lrm_resource id="r4" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r4_last_0" operation_key="r4_monitor_0" operation="monitor" transition-key="11:13:7:simulated-713659688" transition-magic="0:7;11:13:7:simulated-713659688" on_node="node2" call-id="14" rc-code="7" op-status="0" interval="0" last-rc-change="1795200048" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="13;11:13:13659688" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="fence" type="fence_simulated" class="stonith">
            <lrm_rsc_op id="fence_last_0" operation_key="fence_monitor_0" operation="monitor" transition-key="12:13:7:simulated-713659688" transition-magic="0:0;12:13:7:simulated-713659688" on_node="node2" call-id="15" rc-code="0" op-status="0" interval="0" last-rc-change="1795200048" op-digest="67ed049fb6311110697b57af96038d42" stream-position="14;12:13:13659688"/>
            <lrm_rsc_op id="fence_last_failure_0" operation_key="fence_monitor_0" operation="monitor" transition-key="12:13:7:simulated-713659688" transition-magic="0:0;12:13:7:simulated-713659688" on_node="node2" call-id="15" rc-code="0" op-status="0" interval="0" last-rc-change="1795200048" op-digest="67ed049fb6311110697b57af96038d42" stream-position="14;12:13:13659688"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="1" uname="node1" in_ccm="true" crmd="online" join="member" expected="member">
      <transient_attributes id="1">
        <instance_attributes id="status-1">
          <nvpair id="status-1-.feature-set" name="#feature-set" value="3.16.1"/>
          <nvpair id="status-1-.node-unfenced" name="#node-unfenced" value="1795200044"/>
          <nvpair id="status-1-.digests-all" name="#digests-all" value="fence:fence_simulated:67ed049fb6311110697b57af96038d42,"/>
          <nvpair id="status-1-.digests-secure" name="#digests-secure" value="fence:fence_simulated:d017292e422d906b12477a319d7d3116,"/>
        </instance_attributes>
      </transient_attributes>
      <lrm id="1">
        <lrm_resources>
          <lrm_resource id="guest1" type="remote" class="ocf" provider="pacemaker" container="r4">
            <lrm_rsc_op id="guest1_last_0" operation_key="guest1_start_0" operation="start" transition-key="16:10:0:simulated-713659688" transition-magic="0:0;16:10:0:simulated-713659688" on_node="node1" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1795200045" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="8;16:10:13659688"/>
            <lrm_rsc_op id="guest1_monitor_30000" operation_key="guest1_monitor_30000" operation="monitor" transition-key="17:10:0:simulated-713659688" transition-magic="0:0;17:10:0:simulated-713659688" on_node="node1" call-id="3" rc-code="0" op-status="0" interval="30000" last-rc-change="1795200045" op-digest="02a5bcf940fc8d3239701acb11438d6a" stream-position="9;17:10:13659688"/>
          </lrm_resource>
          <lrm_resource id="r2" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r2_last_0" operation_key="r2_monitor_0" operation="monitor" transition-key="4:3:7:simulated-713659688" transition-magic="0:7;4:3:7:simulated-713659688" on_node="node1" call-id="17" rc-code="7" op-status="0" interval="0" last-rc-change="1795200044" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="3;4:3:13659688" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="r3" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r3_last_0" operation_key="r3_monitor_0" operation="monitor" transition-key="5:3:7:simulated-713659688" transition-magic="0:7;5:3:7:simulated-713659688" on_node="node1" call-id="18" rc-code="7" op-status="0" interval="0" last-rc-change="1795200044" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="4;5:3:13659688" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="fence" type="fence_simulated" class="stonith">
            <lrm_rsc_op id="fence_last_0" operation_key="fence_monitor_0" operation="monitor" transition-key="7:6:7:simulated-713659688" transition-magic="0:7;7:6:7:simulated-713659688" on_node="node1" call-id="19" rc-code="7" op-status="0" interval="0" last-rc-change="1795200044" op-digest="67ed049fb6311110697b57af96038d42" stream-position="5;7:6:13659688"/>
          </lrm_resource>
          <lrm_resource id="r4" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r4_last_0" operation_key="r4_monitor_0" operation="monitor" transition-key="4:8:7:simulated-713659688" transition-magic="0:0;4:8:7:simulated-713659688" on_node="node1" call-id="20" rc-code="0" op-status="0" interval="0" last-rc-change="1795200044" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="6;4:8:13659688" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="r4_last_failure_0" operation_key="r4_monitor_0" operation="monitor" transition-key="4:8:7:simulated-713659688" transition-magic="0:0;4:8:7:simulated-713659688" on_node="node1" call-id="20" rc-code="0" op-status="0" interval="0" last-rc-change="1795200044" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="6;4:8:13659688"/>
            <lrm_rsc_op id="r4_monitor_10000" operation_key="r4_monitor_10000" operation="monitor" transition-key="14:10:0:simulated-713659688" transition-magic="0:0;14:10:0:simulated-713659688" on_node="node1" call-id="21" rc-code="0" op-status="0" interval="10000" last-rc-change="1795200045" op-digest="3ef575c5f050ae086f0f31bc8f085fdc" stream-position="7;14:10:13659688"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <tickets>
      <ticket_state id="ticket" granted="false"/>
    </tickets>
    <node_state id="guest1" uname="guest1" remote_node="true" in_ccm="true" node_fenced="0">
      <transient_attributes id="guest1">
        <instance_attributes id="status-guest1">
          <nvpair id="status-guest1-.node-unfenced" name="#node-unfenced" value="1795200048"/>
          <nvpair id="status-guest1-.digests-all" name="#digests-all" value="fence:fence_simulated:67ed049fb6311110697b57af96038d42,"/>
          <nvpair id="status-guest1-.digests-secure" name="#digests-secure" value="fence:fence_simulated:d017292e422d906b12477a319d7d3116,"/>
        </instance_attributes>
      </transient_attributes>
      <lrm id="guest1">
        <lrm_resources>
          <lrm_resource id="r2" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r2_last_0" operation_key="r2_monitor_0" operation="monitor" transition-key="6:17:7:simulated-713659688" transition-magic="0:0;6:17:7:simulated-713659688" on_node="guest1" call-id="24" rc-code="0" op-status="0" interval="0" last-rc-change="1795200048" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="15;6:17:13659688" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="r2_last_failure_0" operation_key="r2_monitor_0" operation="monitor" transition-key="6:17:7:simulated-713659688" transition-magic="0:0;6:17:7:simulated-713659688" on_node="guest1" call-id="24" rc-code="0" op-status="0" interval="0" last-rc-change="1795200048" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="15;6:17:13659688"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
