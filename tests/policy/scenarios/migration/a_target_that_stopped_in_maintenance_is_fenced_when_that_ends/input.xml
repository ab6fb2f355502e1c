<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" epoch="5" num_updates="26" admin_epoch="0" have-quorum="1" dc-uuid="1">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="cib-bootstrap-options-have-watchdog" name="have-watchdog" value="false"/>
        <nvpair id="cib-bootstrap-options-dc-version" name="dc-version" value="2.1.5-a3f44794f94"/>
        <nvpair id="cib-bootstrap-options-cluster-infrastructure" name="cluster-infrastructure" value="corosync"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="node1"/>
      <node id="2" uname="node2">
        <instance_attributes id="nodes-2">
          <nvpair id="nodes-2-standby" name="standby" value="on"/>
        </instance_attributes>
      </node>
      <node id="3" uname="node3">
        <instance_attributes id="nodes-3">
          <nvpair id="nodes-3-maintenance" name="maintenance" value="off"/>
        </instance_attributes>
      </node>
    </nodes>
    <resources>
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
      <primitive id="supply-a" class="stonith" type="fence_simulated">
        <instance_attributes id="supply-a-parameters">
          <nvpair id="supply-a-parameters-pcmk_host_list" name="pcmk_host_list" value="node1 node2 node3"/>
          <nvpair id="supply-a-parameters-pcmk_delay_base" name="pcmk_delay_base" value="node1:2s"/>
        </instance_attributes>
      </primitive>
      <primitive id="supply-b" class="stonith" type="fence_simulated">
        <instance_attributes id="supply-b-parameters">
          <nvpair id="supply-b-parameters-pcmk_host_list" name="pcmk_host_list" value="node1 node2 node3"/>
          <nvpair id="supply-b-parameters-pcmk_delay_base" name="pcmk_delay_base" value="node1:2s"/>
        </instance_attributes>
      </primitive>
    </resources>
    <constraints>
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
    <fencing-topology>
      <fencing-level id="level1" target-pattern=".*" index="1" devices="fence"/>
      <fencing-level id="level2" target-pattern=".*" index="2" devices="supply-a,supply-b"/>
    </fencing-topology>
  </configuration>
  <status>
    <node_state id="1" uname="node1" in_ccm="true" crmd="online" join="member" expected="member">
      <transient_attributes id="1">
        <instance_attributes id="status-1">
          <nvpair id="status-1-.feature-set" name="#feature-set" value="3.16.1"/>
          <nvpair id="status-1-.systole-version" name="#systole-version" value="0.3.0"/>
        </instance_attributes>
      </transient_attributes>
      <lrm id="1">
        <lrm_resources>
          <lrm_resource id="fence" type="fence_simulated" class="stonith">
            <lrm_rsc_op id="fence_last_0" operation_key="fence_monitor_0" operation="monitor" transition-key="5:10:7:simulated-966272258" transition-magic="0:7;5:10:7:simulated-966272258" on_node="node1" call-id="4" rc-code="7" op-status="0" interval="0" last-rc-change="1795200012" op-digest="f551693977f94a4fa8883fb70e439592" stream-position="39;5:10:66272258"/>
          </lrm_resource>
          <lrm_resource id="supply-a" type="fence_simulated" class="stonith">
            <lrm_rsc_op id="supply-a_last_0" operation_key="supply-a_monitor_0" operation="monitor" transition-key="6:1:7:simulated-879568733" transition-magic="0:7;6:1:7:simulated-879568733" on_node="node1" call-id="6" rc-code="7" op-status="0" interval="0" last-rc-change="1795200012" op-digest="fd4f89ba2a93bcb0f76d2b8ed7f1d02c" stream-position="40;6:1:79568733"/>
          </lrm_resource>
          <lrm_resource id="supply-b" type="fence_simulated" class="stonith">
            <lrm_rsc_op id="supply-b_last_0" operation_key="supply-b_monitor_0" operation="monitor" transition-key="7:1:7:simulated-879568733" transition-magic="0:7;7:1:7:simulated-879568733" on_node="node1" call-id="8" rc-code="7" op-status="0" interval="0" last-rc-change="1795200012" op-digest="fd4f89ba2a93bcb0f76d2b8ed7f1d02c" stream-position="41;7:1:79568733"/>
          </lrm_resource>
          <lrm_resource id="r3" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r3_last_0" operation_key="r3_monitor_0" operation="monitor" transition-key="3:5:7:simulated-879568733" transition-magic="0:7;3:5:7:simulated-879568733" on_node="node1" call-id="10" rc-code="7" op-status="0" interval="0" last-rc-change="1795200012" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="43;3:5:79568733" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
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
          <lrm_resource id="r3" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r3_last_0" operation_key="r3_start_0" operation="start" transition-key="26:3:0:simulated-288098396" transition-magic="0:0;26:3:0:simulated-288098396" on_node="node2" call-id="13" rc-code="0" op-status="0" interval="0" last-rc-change="1795200002" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="19;26:3:88098396" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="r3_migrate_to_0" operation_key="r3_migrate_to_0" operation="migrate_to" transition-key="11:5:0:simulated-966272258" transition-magic="0:0;11:5:0:simulated-966272258" on_node="node2" call-id="20" rc-code="0" op-status="0" interval="0" last-rc-change="1795200008" migrate_source="node2" migrate_target="node3" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="42;11:5:66272258" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="fence" type="fence_simulated" class="stonith">
            <lrm_rsc_op id="fence_last_0" operation_key="fence_stop_0" operation="stop" transition-key="15:5:0:simulated-966272258" transition-magic="0:0;15:5:0:simulated-966272258" on_node="node2" call-id="21" rc-code="0" op-status="0" interval="0" last-rc-change="1795200008" op-digest="f551693977f94a4fa8883fb70e439592" stream-position="36;15:5:66272258"/>
          </lrm_resource>
          <lrm_resource id="supply-a" type="fence_simulated" class="stonith">
            <lrm_rsc_op id="supply-a_last_0" operation_key="supply-a_monitor_0" operation="monitor" transition-key="13:3:7:simulated-288098396" transition-magic="0:7;13:3:7:simulated-288098396" on_node="node2" call-id="12" rc-code="7" op-status="0" interval="0" last-rc-change="1795200002" op-digest="fd4f89ba2a93bcb0f76d2b8ed7f1d02c" stream-position="18;13:3:88098396"/>
          </lrm_resource>
          <lrm_resource id="supply-b" type="fence_simulated" class="stonith">
            <lrm_rsc_op id="supply-b_last_0" operation_key="supply-b_monitor_0" operation="monitor" transition-key="14:3:7:simulated-288098396" transition-magic="0:7;14:3:7:simulated-288098396" on_node="node2" call-id="16" rc-code="7" op-status="0" interval="0" last-rc-change="1795200002" op-digest="fd4f89ba2a93bcb0f76d2b8ed7f1d02c" stream-position="21;14:3:88098396"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="3" uname="node3" in_ccm="false" crmd="offline" join="down" expected="down" cib-conflicts="" cib-disk-error="">
      <lrm id="3">
        <lrm_resources>
          <lrm_resource id="r3" type="Service" class="ocf" provider="sim" migration-source="2">
            <lrm_rsc_op id="r3_last_0" operation_key="r3_monitor_0" operation="monitor" transition-key="17:3:7:simulated-288098396" transition-magic="0:7;17:3:7:simulated-288098396" on_node="node3" call-id="6" rc-code="7" op-status="0" interval="0" last-rc-change="1795200002" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="7;17:3:88098396" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
