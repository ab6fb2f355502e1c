<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" epoch="4" num_updates="8" admin_epoch="0" have-quorum="1" dc-uuid="1">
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
          <nvpair id="nodes-1-standby" name="standby" value="on"/>
        </instance_attributes>
      </node>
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
        <meta_attributes id="r4-meta">
          <nvpair id="r4-meta-allow-migrate" name="allow-migrate" value="true"/>
          <nvpair id="r4-meta-remote-node" name="remote-node" value="guest1"/>
        </meta_attributes>
        <operations>
          <op id="r4-monitor" name="monitor" timeout="15s" interval="10s"/>
        </operations>
      </primitive>
      <primitive id="remote1" class="ocf" provider="pacemaker" type="remote">
        <operations>
          <op id="remote1-monitor" name="monitor" timeout="15s" interval="10s"/>
        </operations>
      </primitive>
      <primitive id="fence" class="stonith" type="fence_simulated">
        <instance_attributes id="fence-parameters">
          <nvpair id="fence-parameters-pcmk_host_list" name="pcmk_host_list" value="node1 node2 remote1"/>
        </instance_attributes>
      </primitive>
    </resources>
    <constraints>
      <rsc_order id="c1" first="r1" first-action="start" then="r2" then-action="start"/>
      <rsc_order id="c2">
        <resource_set id="c2-all">
          <resource_ref id="r1"/>
          <resource_ref id="r2"/>
          <resource_ref id="r3"/>
        </resource_set>
      </rsc_order>
      <rsc_location id="r1-preference" rsc="r1" node="guest1" score="1000"/>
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
    <node_state id="2" uname="node2" in_ccm="false" crmd="offline" join="member" expected="member">
      <transient_attributes id="2">
        <instance_attributes id="status-2">
          <nvpair id="status-2-.feature-set" name="#feature-set" value="3.16.1"/>
          <nvpair id="status-2-.systole-version" name="#systole-version" value="0.3.0"/>
        </instance_attributes>
      </transient_attributes>
      <lrm id="2">
        <lrm_resources>
          <lrm_resource id="r1" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r1_last_0" operation_key="r1_monitor_0" operation="monitor" transition-key="8:3:7:simulated-766263809" transition-magic="0:7;8:3:7:simulated-766263809" on_node="node2" call-id="2" rc-code="7" op-status="0" interval="0" last-rc-change="1795200002" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="1;8:3:66263809" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="r2" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r2_last_0" operation_key="r2_monitor_0" operation="monitor" transition-key="9:3:7:simulated-766263809" transition-magic="0:7;9:3:7:simulated-766263809" on_node="node2" call-id="4" rc-code="7" op-status="0" interval="0" last-rc-change="1795200002" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="3;9:3:66263809" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="r3" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r3_last_0" operation_key="r3_monitor_0" operation="monitor" transition-key="10:3:7:simulated-766263809" transition-magic="0:7;10:3:7:simulated-766263809" on_node="node2" call-id="6" rc-code="7" op-status="0" interval="0" last-rc-change="1795200002" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="5;10:3:66263809" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="r4" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r4_last_0" operation_key="r4_start_0" operation="start" transition-key="25:3:0:simulated-766263809" transition-magic="0:0;25:3:0:simulated-766263809" on_node="node2" call-id="11" rc-code="0" op-status="0" interval="0" last-rc-change="1795200003" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="21;25:3:66263809" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="r4_migrate_to_0" operation_key="r4_migrate_to_0" operation="migrate_to" transition-key="16:13:0:simulated-766263809" transition-magic="0:0;16:13:0:simulated-766263809" on_node="node2" call-id="14" rc-code="0" op-status="0" interval="0" last-rc-change="1795200009" migrate_source="node2" migrate_target="node1" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="35;16:13:66263809" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="fence" type="fence_simulated" class="stonith">
            <lrm_rsc_op id="fence_last_0" operation_key="fence_monitor_0" operation="monitor" transition-key="13:3:7:simulated-766263809" transition-magic="0:7;13:3:7:simulated-766263809" on_node="node2" call-id="10" rc-code="7" op-status="0" interval="0" last-rc-change="1795200002" op-digest="f613f28217dafa6844ed95e570c3d86a" stream-position="8;13:3:66263809"/>
          </lrm_resource>
          <lrm_resource id="remote1" type="remote" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="remote1_last_0" operation_key="remote1_monitor_0" operation="monitor" transition-key="3:3:7:simulated-323112802" transition-magic="0:7;3:3:7:simulated-323112802" on_node="node2" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1795200013" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="37;3:3:23112802"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="1" uname="node1" in_ccm="true" crmd="online" join="member" expected="member">
      <transient_attributes id="1">
        <instance_attributes id="status-1">
          <nvpair id="status-1-.feature-set" name="#feature-set" value="3.16.1"/>
          <nvpair id="status-1-.systole-version" name="#systole-version" value="0.3.0"/>
        </instance_attributes>
      </transient_attributes>
      <lrm id="1">
        <lrm_resources>
          <lrm_resource id="r1" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r1_last_0" operation_key="r1_monitor_0" operation="monitor" transition-key="1:3:7:simulated-766263809" transition-magic="0:7;1:3:7:simulated-766263809" on_node="node1" call-id="2" rc-code="7" op-status="0" interval="0" last-rc-change="1795200002" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="2;1:3:66263809" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="r2" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r2_last_0" operation_key="r2_monitor_0" operation="monitor" transition-key="2:3:7:simulated-766263809" transition-magic="0:7;2:3:7:simulated-766263809" on_node="node1" call-id="4" rc-code="7" op-status="0" interval="0" last-rc-change="1795200002" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="4;2:3:66263809" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="r3" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r3_last_0" operation_key="r3_monitor_0" operation="monitor" transition-key="3:3:7:simulated-766263809" transition-magic="0:7;3:3:7:simulated-766263809" on_node="node1" call-id="6" rc-code="7" op-status="0" interval="0" last-rc-change="1795200002" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="10;3:3:66263809" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="r4" type="Service" class="ocf" provider="sim" migration-source="2">
            <lrm_rsc_op id="r4_last_0" operation_key="r4_monitor_0" operation="monitor" transition-key="4:3:7:simulated-766263809" transition-magic="0:7;4:3:7:simulated-766263809" on_node="node1" call-id="8" rc-code="7" op-status="0" interval="0" last-rc-change="1795200002" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="11;4:3:66263809" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="r4_migrate_from_0" operation_key="r4_migrate_from_0" operation="migrate_from" transition-key="17:13:0:simulated-766263809" transition-magic="4:1;17:13:0:simulated-766263809" on_node="node1" call-id="12" rc-code="1" op-status="4" interval="0" last-rc-change="1795200009" migrate_source="node2" migrate_target="node1" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="36;17:13:66263809" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="r4_last_failure_0" operation_key="r4_migrate_from_0" operation="migrate_from" transition-key="17:13:0:simulated-766263809" transition-magic="4:1;17:13:0:simulated-766263809" on_node="node1" call-id="12" rc-code="1" op-status="4" interval="0" last-rc-change="1795200009" migrate_source="node2" migrate_target="node1" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="36;17:13:66263809"/>
          </lrm_resource>
          <lrm_resource id="remote1" type="remote" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="remote1_last_0" operation_key="remote1_start_0" operation="start" transition-key="27:3:0:simulated-766263809" transition-magic="0:0;27:3:0:simulated-766263809" on_node="node1" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1795200002" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="13;27:3:66263809"/>
            <lrm_rsc_op id="remote1_monitor_10000" operation_key="remote1_monitor_10000" operation="monitor" transition-key="28:3:0:simulated-766263809" transition-magic="0:0;28:3:0:simulated-766263809" on_node="node1" call-id="3" rc-code="0" op-status="0" interval="10000" last-rc-change="1795200002" op-digest="3ef575c5f050ae086f0f31bc8f085fdc" stream-position="18;28:3:66263809"/>
          </lrm_resource>
          <lrm_resource id="fence" type="fence_simulated" class="stonith">
            <lrm_rsc_op id="fence_last_0" operation_key="fence_stop_0" operation="stop" transition-key="12:5:0:simulated-323112802" transition-magic="0:0;12:5:0:simulated-323112802" on_node="node1" call-id="13" rc-code="0" op-status="0" interval="0" last-rc-change="1795200016" op-digest="f613f28217dafa6844ed95e570c3d86a" stream-position="38;12:5:23112802"/>
          </lrm_resource>
          <lrm_resource id="guest1" type="remote" class="ocf" provider="pacemaker" container="r4">
            <lrm_rsc_op id="guest1_last_0" operation_key="guest1_monitor_0" operation="monitor" transition-key="7:3:7:simulated-766263809" transition-magic="0:7;7:3:7:simulated-766263809" on_node="node1" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1795200003" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="22;7:3:66263809"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="remote1" uname="remote1" remote_node="true" in_ccm="true" node_fenced="0">
      <lrm id="remote1">
        <lrm_resources>
          <lrm_resource id="r1" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r1_last_0" operation_key="r1_monitor_0" operation="monitor" transition-key="15:3:7:simulated-766263809" transition-magic="0:7;15:3:7:simulated-766263809" on_node="remote1" call-id="2" rc-code="7" op-status="0" interval="0" last-rc-change="1795200002" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="14;15:3:66263809" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="r2" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r2_last_0" operation_key="r2_start_0" operation="start" transition-key="21:3:0:simulated-766263809" transition-magic="0:0;21:3:0:simulated-766263809" on_node="remote1" call-id="9" rc-code="0" op-status="0" interval="0" last-rc-change="1795200003" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="28;21:3:66263809" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="r2_monitor_10000" operation_key="r2_monitor_10000" operation="monitor" transition-key="22:3:0:simulated-766263809" transition-magic="0:0;22:3:0:simulated-766263809" on_node="remote1" call-id="10" rc-code="0" op-status="0" interval="10000" last-rc-change="1795200003" op-digest="3ef575c5f050ae086f0f31bc8f085fdc" stream-position="29;22:3:66263809"/>
          </lrm_resource>
          <lrm_resource id="r3" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r3_last_0" operation_key="r3_monitor_0" operation="monitor" transition-key="17:3:7:simulated-766263809" transition-magic="0:7;17:3:7:simulated-766263809" on_node="remote1" call-id="6" rc-code="7" op-status="0" interval="0" last-rc-change="1795200002" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="16;17:3:66263809" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="r4" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r4_last_0" operation_key="r4_monitor_0" operation="monitor" transition-key="18:3:7:simulated-766263809" transition-magic="0:7;18:3:7:simulated-766263809" on_node="remote1" call-id="8" rc-code="7" op-status="0" interval="0" last-rc-change="1795200002" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="17;18:3:66263809" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="guest1" uname="guest1" remote_node="true" in_ccm="false" node_fenced="0">
      <lrm id="guest1">
        <lrm_resources>
          <lrm_resource id="r1" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r1_last_0" operation_key="r1_start_0" operation="start" transition-key="19:3:0:simulated-766263809" transition-magic="0:0;19:3:0:simulated-766263809" on_node="guest1" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1795200003" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="25;19:3:66263809" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="r1_monitor_10000" operation_key="r1_monitor_10000" operation="monitor" transition-key="20:3:0:simulated-766263809" transition-magic="0:0;20:3:0:simulated-766263809" on_node="guest1" call-id="3" rc-code="0" op-status="0" interval="10000" last-rc-change="1795200003" op-digest="3ef575c5f050ae086f0f31bc8f085fdc" stream-position="27;20:3:66263809"/>
          </lrm_resource>
          <lrm_resource id="r3" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r3_last_0" operation_key="r3_start_0" operation="start" transition-key="23:3:0:simulated-766263809" transition-magic="0:0;23:3:0:simulated-766263809" on_node="guest1" call-id="5" rc-code="0" op-status="0" interval="0" last-rc-change="1795200003" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="30;23:3:66263809" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="r3_monitor_10000" operation_key="r3_monitor_10000" operation="monitor" transition-key="24:3:0:simulated-766263809" transition-magic="0:0;24:3:0:simulated-766263809" on_node="guest1" call-id="6" rc-code="0" op-status="0" interval="10000" last-rc-change="1795200003" op-digest="3ef575c5f050ae086f0f31bc8f085fdc" stream-position="31;24:3:66263809"/>
          </lrm_resource>
          <lrm_resource id="r2" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r2_last_0" operation_key="r2_monitor_0" operation="monitor" transition-key="7:11:7:simulated-766263809" transition-magic="0:7;7:11:7:simulated-766263809" on_node="guest1" call-id="8" rc-code="7" op-status="0" interval="0" last-rc-change="1795200003" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="32;7:11:66263809" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
