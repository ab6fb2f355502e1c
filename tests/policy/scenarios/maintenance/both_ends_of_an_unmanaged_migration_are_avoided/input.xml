<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" epoch="4" num_updates="1" admin_epoch="0" have-quorum="1" dc-uuid="1">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="cib-bootstrap-options-have-watchdog" name="have-watchdog" value="false"/>
        <nvpair id="cib-bootstrap-options-dc-version" name="dc-version" value="2.1.5-a3f44794f94"/>
        <nvpair id="cib-bootstrap-options-cluster-infrastructure" name="cluster-infrastructure" value="corosync"/>
      </cluster_property_set>
      <cluster_property_set id="drawn">
        <nvpair id="drawn-stonith-action" name="stonith-action" value="off"/>
        <nvpair id="drawn-start-failure-is-fatal" name="start-failure-is-fatal" value="false"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="node1">
        <instance_attributes id="nodes-1">
          <nvpair id="nodes-1-standby" name="standby" value="on"/>
          <nvpair id="nodes-1-maintenance" name="maintenance" value="on"/>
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
      <primitive id="r3" class="ocf" provider="sim" type="Service">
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
      <rsc_colocation id="c2" rsc="r3" with-rsc="r1" score="-INFINITY"/>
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
        </instance_attributes>
      </transient_attributes>
      <lrm id="1">
        <lrm_resources>
          <lrm_resource id="r1" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r1_last_0" operation_key="r1_start_0" operation="start" transition-key="16:3:0:simulated-990490006" transition-magic="0:0;16:3:0:simulated-990490006" on_node="node1" call-id="12" rc-code="0" op-status="0" interval="0" last-rc-change="1795200004" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="17;16:3:90490006" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="r1_migrate_to_0" operation_key="r1_migrate_to_0" operation="migrate_to" transition-key="8:7:0:simulated-990490006" transition-magic="0:0;8:7:0:simulated-990490006" on_node="node1" call-id="1002" rc-code="0" op-status="0" interval="0" last-rc-change="1795200008" migrate_source="node1" migrate_target="node3" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="36;8:7:90490006" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="r3" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r3_last_0" operation_key="r3_monitor_0" operation="monitor" transition-key="4:3:7:simulated-990490006" transition-magic="0:7;4:3:7:simulated-990490006" on_node="node1" call-id="8" rc-code="7" op-status="0" interval="0" last-rc-change="1795200002" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="14;4:3:90490006" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="fence" type="fence_simulated" class="stonith">
            <lrm_rsc_op id="fence_last_0" operation_key="fence_stop_0" operation="stop" transition-key="17:7:0:simulated-990490006" transition-magic="-1:193;17:7:0:simulated-990490006" on_node="node1" call-id="-1" rc-code="193" op-status="-1" interval="0" last-rc-change="1795200008" op-digest="f551693977f94a4fa8883fb70e439592" stream-position="34;17:7:90490006"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="2" uname="node2" in_ccm="false" crmd="offline" join="down" expected="down"/>
    <node_state id="3" uname="node3" in_ccm="true" crmd="online" join="member" expected="member">
      <transient_attributes id="3">
        <instance_attributes id="status-3">
          <nvpair id="status-3-.feature-set" name="#feature-set" value="3.16.1"/>
        </instance_attributes>
      </transient_attributes>
      <lrm id="3">
        <lrm_resources>
          <lrm_resource id="r1" type="Service" class="ocf" provider="sim" migration-source="1">
            <lrm_rsc_op id="r1_last_0" operation_key="r1_monitor_0" operation="monitor" transition-key="11:3:7:simulated-990490006" transition-magic="0:7;11:3:7:simulated-990490006" on_node="node3" call-id="2" rc-code="7" op-status="0" interval="0" last-rc-change="1795200002" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="1;11:3:90490006" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="r3" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r3_last_0" operation_key="r3_stop_0" operation="stop" transition-key="16:7:0:simulated-990490006" transition-magic="0:0;16:7:0:simulated-990490006" on_node="node3" call-id="20" rc-code="0" op-status="0" interval="0" last-rc-change="1795200008" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="33;16:7:90490006" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="r3_monitor_10000" operation_key="r3_monitor_10000" operation="monitor" transition-key="27:3:0:simulated-990490006" transition-magic="0:0;27:3:0:simulated-990490006" on_node="node3" call-id="12" rc-code="0" op-status="0" interval="10000" last-rc-change="1795200004" op-digest="3ef575c5f050ae086f0f31bc8f085fdc" stream-position="21;27:3:90490006"/>
          </lrm_resource>
          <lrm_resource id="fence" type="fence_simulated" class="stonith">
            <lrm_rsc_op id="fence_last_0" operation_key="fence_monitor_0" operation="monitor" transition-key="15:3:7:simulated-990490006" transition-magic="0:7;15:3:7:simulated-990490006" on_node="node3" call-id="10" rc-code="7" op-status="0" interval="0" last-rc-change="1795200002" op-digest="f551693977f94a4fa8883fb70e439592" stream-position="11;15:3:90490006"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
