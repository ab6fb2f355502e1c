<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" epoch="7" num_updates="15" admin_epoch="0" have-quorum="1" dc-uuid="3">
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
    </crm_config>
    <nodes>
      <node id="1" uname="node1">
        <instance_attributes id="nodes-1">
          <nvpair id="nodes-1-maintenance" name="maintenance" value="off"/>
        </instance_attributes>
      </node>
      <node id="2" uname="node2">
        <instance_attributes id="nodes-2">
          <nvpair id="nodes-2-maintenance" name="maintenance" value="on"/>
        </instance_attributes>
      </node>
      <node id="3" uname="node3">
        <instance_attributes id="nodes-3">
          <nvpair id="nodes-3-standby" name="standby" value="on"/>
        </instance_attributes>
      </node>
    </nodes>
    <resources>
      <primitive id="r4" class="ocf" provider="sim" type="Service">
        <meta_attributes id="r4-meta">
          <nvpair id="r4-meta-allow-migrate" name="allow-migrate" value="true"/>
        </meta_attributes>
        <operations>
          <op id="r4-monitor" name="monitor" timeout="15s" interval="10s"/>
        </operations>
      </primitive>
      <primitive id="r5" class="ocf" provider="sim" type="Service">
        <meta_attributes id="r5-meta">
          <nvpair id="r5-meta-remote-node" name="remote-node" value="guest1"/>
        </meta_attributes>
        <operations>
          <op id="r5-monitor" name="monitor" timeout="15s" interval="10s"/>
        </operations>
      </primitive>
      <primitive id="fence" class="stonith" type="fence_simulated">
        <meta_attributes id="fence-meta">
          <nvpair id="fence-meta-provides" name="provides" value="unfencing"/>
        </meta_attributes>
        <instance_attributes id="fence-parameters">
          <nvpair id="fence-parameters-pcmk_host_list" name="pcmk_host_list" value="node1 node2 node3 guest1"/>
          <nvpair id="fence-parameters-pcmk_delay_max" name="pcmk_delay_max" value="3s"/>
          <nvpair id="fence-parameters-pcmk_delay_base" name="pcmk_delay_base" value="node1:2s"/>
          <nvpair id="fence-parameters-devices" name="devices" value="0"/>
        </instance_attributes>
      </primitive>
    </resources>
    <constraints>
      </constraints>
    <rsc_defaults>
      <meta_attributes id="resource-defaults">
        <nvpair id="resource-defaults-resource-stickiness" name="resource-stickiness" value="0"/>
        <nvpair id="resource-defaults-migration-threshold" name="migration-threshold" value="1"/>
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
    <node_state id="1" uname="node1" in_ccm="false" crmd="offline" join="down" expected="down"/>
    <node_state id="2" uname="node2" in_ccm="true" crmd="online" join="member" expected="member">
      <transient_attributes id="2">
        <instance_attributes id="status-2">
          <nvpair id="status-2-.feature-set" name="#feature-set" value="3.16.1"/>
          <nvpair id="status-2-.node-unfenced" name="#node-unfenced" value="1795200006"/>
          <nvpair id="status-2-.digests-all" name="#digests-all" value="fence:fence_simulated:aef5fbc8075ba9ca18ef175a1f7f5763,"/>
          <nvpair id="status-2-.digests-secure" name="#digests-secure" value="fence:fence_simulated:f9d5c273ca23bfa1b4efbfb9b7342cb0,"/>
        </instance_attributes>
      </transient_attributes>
      <lrm id="2">
        <lrm_resources>
          <lrm_resource id="r4" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r4_last_0" operation_key="r4_stop_0" operation="stop" transition-key="25:5:0:simulated-314530922" transition-magic="0:0;25:5:0:simulated-314530922" on_node="node2" call-id="28" rc-code="0" op-status="0" interval="0" last-rc-change="1795200016" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="54;25:5:14530922" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="r4_migrate_to_0" operation_key="r4_migrate_to_0" operation="migrate_to" transition-key="35:19:0:simulated-824400488" transition-magic="0:0;35:19:0:simulated-824400488" on_node="node2" call-id="20" rc-code="0" op-status="0" interval="0" last-rc-change="1795200015" migrate_source="node2" migrate_target="guest1" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="44;35:19:24400488" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="r5" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r5_last_0" operation_key="r5_start_0" operation="start" transition-key="29:5:0:simulated-314530922" transition-magic="0:0;29:5:0:simulated-314530922" on_node="node2" call-id="24" rc-code="0" op-status="0" interval="0" last-rc-change="1795200016" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="49;29:5:14530922" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="fence" type="fence_simulated" class="stonith">
            <lrm_rsc_op id="fence_last_0" operation_key="fence_start_0" operation="start" transition-key="40:19:0:simulated-824400488" transition-magic="0:0;40:19:0:simulated-824400488" on_node="node2" call-id="21" rc-code="0" op-status="0" interval="0" last-rc-change="1795200015" op-digest="aef5fbc8075ba9ca18ef175a1f7f5763" stream-position="43;40:19:24400488"/>
          </lrm_resource>
          <lrm_resource id="guest1" type="remote" class="ocf" provider="pacemaker" container="r5">
            <lrm_rsc_op id="guest1_last_0" operation_key="guest1_start_0" operation="start" transition-key="32:5:0:simulated-314530922" transition-magic="0:0;32:5:0:simulated-314530922" on_node="node2" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1795200016" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="53;32:5:14530922"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="3" uname="node3" in_ccm="true" crmd="online" join="member" expected="member">
      <transient_attributes id="3">
        <instance_attributes id="status-3">
          <nvpair id="status-3-.feature-set" name="#feature-set" value="3.16.1"/>
          <nvpair id="status-3-.node-unfenced" name="#node-unfenced" value="1795200005"/>
          <nvpair id="status-3-.digests-all" name="#digests-all" value="fence:fence_simulated:aef5fbc8075ba9ca18ef175a1f7f5763,"/>
          <nvpair id="status-3-.digests-secure" name="#digests-secure" value="fence:fence_simulated:f9d5c273ca23bfa1b4efbfb9b7342cb0,"/>
        </instance_attributes>
      </transient_attributes>
      <lrm id="3">
        <lrm_resources>
          <lrm_resource id="guest1" type="remote" class="ocf" provider="pacemaker" container="r5">
            <lrm_rsc_op id="guest1_last_0" operation_key="guest1_monitor_0" operation="monitor" transition-key="28:3:7:simulated-509203780" transition-magic="0:7;28:3:7:simulated-509203780" on_node="node3" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1795200002" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="1;28:3:09203780"/>
          </lrm_resource>
          <lrm_resource id="r4" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r4_last_0" operation_key="r4_monitor_0" operation="monitor" transition-key="17:10:7:simulated-509203780" transition-magic="0:7;17:10:7:simulated-509203780" on_node="node3" call-id="10" rc-code="7" op-status="0" interval="0" last-rc-change="1795200005" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="15;17:10:09203780" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="r5" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r5_last_0" operation_key="r5_monitor_0" operation="monitor" transition-key="18:10:7:simulated-509203780" transition-magic="0:7;18:10:7:simulated-509203780" on_node="node3" call-id="12" rc-code="7" op-status="0" interval="0" last-rc-change="1795200005" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="16;18:10:09203780" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="fence" type="fence_simulated" class="stonith">
            <lrm_rsc_op id="fence_last_0" operation_key="fence_stop_0" operation="stop" transition-key="39:19:0:simulated-824400488" transition-magic="0:0;39:19:0:simulated-824400488" on_node="node3" call-id="20" rc-code="0" op-status="0" interval="0" last-rc-change="1795200015" op-digest="aef5fbc8075ba9ca18ef175a1f7f5763" stream-position="42;39:19:24400488"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="guest1" uname="guest1" remote_node="true" in_ccm="true" node_fenced="0" node_in_maintenance="1">
      <transient_attributes id="guest1">
        <instance_attributes id="status-guest1">
          <nvpair id="status-guest1-.node-unfenced" name="#node-unfenced" value="1795200017"/>
          <nvpair id="status-guest1-.digests-all" name="#digests-all" value="fence:fence_simulated:aef5fbc8075ba9ca18ef175a1f7f5763,"/>
          <nvpair id="status-guest1-.digests-secure" name="#digests-secure" value="fence:fence_simulated:f9d5c273ca23bfa1b4efbfb9b7342cb0,"/>
        </instance_attributes>
      </transient_attributes>
      <lrm id="guest1">
        <lrm_resources>
          </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
