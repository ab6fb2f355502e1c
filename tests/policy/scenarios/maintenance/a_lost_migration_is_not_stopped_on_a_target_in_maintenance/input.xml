<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" epoch="7" num_updates="1" admin_epoch="0" have-quorum="1" dc-uuid="1" cib-last-written="Fri Nov 20 18:40:11 2026" update-origin="node1" update-client="simulation" update-user="">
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
      <cluster_property_set id="load">
        <nvpair id="load-change1" name="change1" value="1"/>
        <nvpair id="load-change2" name="change2" value="1"/>
        <nvpair id="load-change6" name="change6" value="1"/>
        <nvpair id="load-change7" name="change7" value="1"/>
        <nvpair id="load-change9" name="change9" value="1"/>
        <nvpair id="load-change10" name="change10" value="1"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="node1">
        <instance_attributes id="nodes-1">
          <nvpair id="nodes-1-maintenance" name="maintenance" value="on"/>
          <nvpair id="nodes-1-standby" name="standby" value="off"/>
        </instance_attributes>
      </node>
      <node id="2" uname="node2">
        <instance_attributes id="nodes-2">
          <nvpair id="nodes-2-standby" name="standby" value="off"/>
        </instance_attributes>
      </node>
      <node id="3" uname="node3"/>
    </nodes>
    <resources>
      <primitive id="r2" class="ocf" provider="sim" type="Service">
        <meta_attributes id="r2-meta">
          <nvpair id="r2-meta-allow-migrate" name="allow-migrate" value="true"/>
        </meta_attributes>
        <operations>
          <op id="r2-monitor" name="monitor" timeout="15s" interval="10s"/>
        </operations>
      </primitive>
      <primitive id="fence" class="stonith" type="fence_simulated">
        <meta_attributes id="fence-meta">
          <nvpair id="fence-meta-provides" name="provides" value="unfencing"/>
        </meta_attributes>
        <instance_attributes id="fence-parameters">
          <nvpair id="fence-parameters-pcmk_host_list" name="pcmk_host_list" value="node1 node2 node3"/>
          <nvpair id="fence-parameters-devices" name="devices" value="0"/>
        </instance_attributes>
      </primitive>
    </resources>
    <constraints/>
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
    <fencing-topology>
      <fencing-level id="level1" target-pattern=".*" index="1" devices="fence"/>
      <fencing-level id="level2" target-pattern=".*" index="2" devices="supply-a,supply-b"/>
    </fencing-topology>
  </configuration>
  <status>
    <node_state id="1" uname="node1" in_ccm="true" crmd="online" crm-debug-origin="show_members" join="member" expected="member">
      <lrm id="1">
        <lrm_resources>
          <lrm_resource id="r2" type="Service" class="ocf" provider="sim" migration-source="2">
            <lrm_rsc_op id="r2_last_0" operation_key="r2_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="5:4:7:simulated-789304349" transition-magic="0:7;5:4:7:simulated-789304349" on_node="node1" call-id="4" rc-code="7" op-status="0" interval="0" last-rc-change="1795200003" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="2;5:4:89304349" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="fence" type="fence_simulated" class="stonith">
            <lrm_rsc_op id="fence_last_0" operation_key="fence_stop_0" operation="stop" crm_feature_set="3.16.1" transition-key="16:22:0:simulated-789304349" transition-magic="0:0;16:22:0:simulated-789304349" on_node="node1" call-id="16" rc-code="0" op-status="0" interval="0" last-rc-change="1795200006" op-digest="bbe28597e888bf39d28d71d322da61b0" stream-position="29;16:22:89304349"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="2" uname="node2" in_ccm="false" crmd="offline" crm-debug-origin="show_members" join="member" expected="member">
      <lrm id="2">
        <lrm_resources>
          <lrm_resource id="r2" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r2_last_0" operation_key="r2_start_0" operation="start" crm_feature_set="3.16.1" transition-key="15:11:0:simulated-789304349" transition-magic="0:0;15:11:0:simulated-789304349" on_node="node2" call-id="7" rc-code="0" op-status="0" interval="0" last-rc-change="1795200003" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="13;15:11:89304349" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="r2_monitor_10000" operation_key="r2_monitor_10000" operation="monitor" crm_feature_set="3.16.1" transition-key="16:11:0:simulated-789304349" transition-magic="0:0;16:11:0:simulated-789304349" on_node="node2" call-id="15" rc-code="0" op-status="0" interval="10000" last-rc-change="1795200004" op-digest="3ef575c5f050ae086f0f31bc8f085fdc" stream-position="27;16:11:89304349"/>
            <lrm_rsc_op id="r2_migrate_to_0" operation_key="r2_migrate_to_0" operation="migrate_to" crm_feature_set="3.16.1" transition-key="12:22:0:simulated-789304349" transition-magic="-1:193;12:22:0:simulated-789304349" on_node="node2" call-id="-1" rc-code="193" op-status="-1" interval="0" last-rc-change="1795200006" migrate_source="node2" migrate_target="node1" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="28;12:22:89304349"/>
          </lrm_resource>
          <lrm_resource id="fence" type="fence_simulated" class="stonith">
            <lrm_rsc_op id="fence_last_0" operation_key="fence_start_0" operation="start" crm_feature_set="3.16.1" transition-key="17:22:0:simulated-789304349" transition-magic="-1:193;17:22:0:simulated-789304349" on_node="node2" call-id="-1" rc-code="193" op-status="-1" interval="0" last-rc-change="1795200006" op-digest="bbe28597e888bf39d28d71d322da61b0" stream-position="30;17:22:89304349"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="3" uname="node3" in_ccm="true" crmd="online" crm-debug-origin="show_members" join="member" expected="member">
      <lrm id="3">
        <lrm_resources>
          <lrm_resource id="r2" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r2_last_0" operation_key="r2_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="14:7:7:simulated-789304349" transition-magic="0:7;14:7:7:simulated-789304349" on_node="node3" call-id="2" rc-code="7" op-status="0" interval="0" last-rc-change="1795200003" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="6;14:7:89304349" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="fence" type="fence_simulated" class="stonith">
            <lrm_rsc_op id="fence_last_0" operation_key="fence_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="16:7:7:simulated-789304349" transition-magic="0:7;16:7:7:simulated-789304349" on_node="node3" call-id="4" rc-code="7" op-status="0" interval="0" last-rc-change="1795200003" op-digest="bbe28597e888bf39d28d71d322da61b0" stream-position="7;16:7:89304349"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
