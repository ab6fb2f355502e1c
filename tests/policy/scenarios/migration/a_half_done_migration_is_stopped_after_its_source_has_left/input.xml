<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" epoch="9" num_updates="21" admin_epoch="0" have-quorum="1" dc-uuid="1">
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
      <primitive id="r5" class="ocf" provider="sim" type="Service">
        <meta_attributes id="r5-meta">
          <nvpair id="r5-meta-allow-migrate" name="allow-migrate" value="true"/>
        </meta_attributes>
        <operations>
          <op id="r5-monitor" name="monitor" timeout="15s" interval="10s"/>
        </operations>
      </primitive>
      <primitive id="fence" class="stonith" type="fence_simulated">
        <instance_attributes id="fence-parameters">
          <nvpair id="fence-parameters-pcmk_host_list" name="pcmk_host_list" value="node1 node2"/>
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
  </configuration>
  <status>
    <node_state id="1" uname="node1" in_ccm="true" crmd="online" join="member" expected="member">
      <transient_attributes id="1">
        <instance_attributes id="status-1">
          <nvpair id="status-1-.feature-set" name="#feature-set" value="3.16.1"/>
          <nvpair id="status-1-master-r1a" name="master-r1a" value="5"/>
          <nvpair id="status-1-fail-count-r3a.monitor_10000" name="fail-count-r3a#monitor_10000" value="1"/>
          <nvpair id="status-1-last-failure-r3a.monitor_10000" name="last-failure-r3a#monitor_10000" value="1795200005"/>
        </instance_attributes>
      </transient_attributes>
      <lrm id="1">
        <lrm_resources>
          <lrm_resource id="r5" type="Service" class="ocf" provider="sim" migration-source="2">
            <lrm_rsc_op id="r5_last_0" operation_key="r5_monitor_0" operation="monitor" transition-key="5:3:7:simulated-8523834" transition-magic="0:7;5:3:7:simulated-8523834" on_node="node1" call-id="15" rc-code="7" op-status="0" interval="0" last-rc-change="1795200002" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="21;5:3:-8523834" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="fence" type="fence_simulated" class="stonith">
            <lrm_rsc_op id="fence_last_0" operation_key="fence_stop_0" operation="stop" transition-key="39:6:0:simulated-841491466" transition-magic="-1:193;39:6:0:simulated-841491466" on_node="node1" call-id="-1" rc-code="193" op-status="-1" interval="0" last-rc-change="1795200018" op-digest="d33b88759c5a41c159da3e652394b854" stream-position="45;39:6:41491466"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="2" uname="node2" in_ccm="false" crmd="offline" join="down" expected="down">
      <lrm id="2">
        <lrm_resources>
          <lrm_resource id="r5" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r5_last_0" operation_key="r5_stop_0" operation="stop" transition-key="35:8:0:simulated-841491466" transition-magic="0:0;35:8:0:simulated-841491466" on_node="node2" call-id="34" rc-code="0" op-status="0" interval="0" last-rc-change="1795200016" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="41;35:8:41491466" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="r5_migrate_to_0" operation_key="r5_migrate_to_0" operation="migrate_to" transition-key="50:13:0:simulated-8523834" transition-magic="0:0;50:13:0:simulated-8523834" on_node="node2" call-id="27" rc-code="0" op-status="0" interval="0" last-rc-change="1795200006" migrate_source="node2" migrate_target="node1" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="40;50:13:-8523834" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="fence" type="fence_simulated" class="stonith">
            <lrm_rsc_op id="fence_last_0" operation_key="fence_monitor_0" operation="monitor" transition-key="12:3:7:simulated-8523834" transition-magic="0:7;12:3:7:simulated-8523834" on_node="node2" call-id="16" rc-code="7" op-status="0" interval="0" last-rc-change="1795200002" op-digest="d33b88759c5a41c159da3e652394b854" stream-position="15;12:3:-8523834"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <owed_work/>
  </status>
</cib>
