<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" epoch="7" num_updates="0" admin_epoch="0" have-quorum="1" dc-uuid="1">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="cib-bootstrap-options-have-watchdog" name="have-watchdog" value="false"/>
        <nvpair id="cib-bootstrap-options-dc-version" name="dc-version" value="2.1.5-a3f44794f94"/>
        <nvpair id="cib-bootstrap-options-cluster-infrastructure" name="cluster-infrastructure" value="corosync"/>
      </cluster_property_set>
      <cluster_property_set id="drawn">
        <nvpair id="drawn-placement-strategy" name="placement-strategy" value="minimal"/>
        <nvpair id="drawn-start-failure-is-fatal" name="start-failure-is-fatal" value="false"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="node1">
        <utilization id="node1-capacity">
          <nvpair id="node1-capacity-cpu" name="cpu" value="2"/>
        </utilization>
        <instance_attributes id="nodes-1">
          <nvpair id="nodes-1-standby" name="standby" value="on"/>
        </instance_attributes>
      </node>
      <node id="2" uname="node2">
        <utilization id="node2-capacity">
          <nvpair id="node2-capacity-cpu" name="cpu" value="2"/>
        </utilization>
      </node>
      <node id="3" uname="node3">
        <utilization id="node3-capacity">
          <nvpair id="node3-capacity-cpu" name="cpu" value="2"/>
        </utilization>
        <instance_attributes id="nodes-3">
          <nvpair id="nodes-3-standby" name="standby" value="on"/>
        </instance_attributes>
      </node>
    </nodes>
    <resources>
      <clone id="r1">
        <meta_attributes id="r1-meta">
          <nvpair id="r1-meta-clone-max" name="clone-max" value="2"/>
          <nvpair id="r1-meta-notify" name="notify" value="true"/>
        </meta_attributes>
        <primitive id="r1a" class="ocf" provider="sim" type="Service">
          <operations>
            <op id="r1a-monitor" name="monitor" timeout="15s" interval="10s"/>
          </operations>
        </primitive>
      </clone>
      <primitive id="r2" class="ocf" provider="sim" type="Service">
        <meta_attributes id="r2-meta">
          <nvpair id="r2-meta-allow-migrate" name="allow-migrate" value="true"/>
        </meta_attributes>
        <utilization id="r2-load">
          <nvpair id="r2-load-cpu" name="cpu" value="1"/>
        </utilization>
        <operations>
          <op id="r2-monitor" name="monitor" timeout="15s" interval="10s"/>
        </operations>
      </primitive>
      <primitive id="r4" class="ocf" provider="sim" type="Service">
        <operations>
          <op id="r4-monitor" name="monitor" timeout="15s" interval="10s"/>
        </operations>
      </primitive>
      <primitive id="fence" class="stonith" type="fence_simulated">
        <instance_attributes id="fence-parameters">
          <nvpair id="fence-parameters-pcmk_host_list" name="pcmk_host_list" value="node1 node2 node3"/>
          <nvpair id="fence-parameters-pcmk_delay_max" name="pcmk_delay_max" value="3s"/>
        </instance_attributes>
      </primitive>
    </resources>
    <constraints>
      <rsc_order id="c1" first="r1" first-action="start" then="r2" then-action="start"/>
      <rsc_ticket id="r4-ticket" rsc="r4" ticket="ticket" loss-policy="freeze"/>
      <rsc_order id="c2" first="r1" first-action="start" then="r4" then-action="start"/>
    </constraints>
    <rsc_defaults>
      <meta_attributes id="resource-defaults">
        <nvpair id="resource-defaults-resource-stickiness" name="resource-stickiness" value="0"/>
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
    <node_state id="3" uname="node3" in_ccm="true" crmd="online" join="member" expected="member">
      <transient_attributes id="3">
        <instance_attributes id="status-3">
          <nvpair id="status-3-.feature-set" name="#feature-set" value="3.16.1"/>
          <nvpair id="status-3-.systole-version" name="#systole-version" value="0.3.0"/>
          <nvpair id="status-3-fail-count-r2.monitor_10000" name="fail-count-r2#monitor_10000" value="1"/>
          <nvpair id="status-3-last-failure-r2.monitor_10000" name="last-failure-r2#monitor_10000" value="1795200023"/>
        </instance_attributes>
      </transient_attributes>
      <lrm id="3">
        <lrm_resources>
          <lrm_resource id="r1a" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r1a_last_0" operation_key="r1a_start_0" operation="start" transition-key="6:19:0:simulated-197012938" transition-magic="0:0;6:19:0:simulated-197012938" on_node="node3" call-id="29" rc-code="0" op-status="0" interval="0" last-rc-change="1795200012" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="42;6:19:97012938" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="r1a_monitor_10000" operation_key="r1a_monitor_10000" operation="monitor" transition-key="7:19:0:simulated-197012938" transition-magic="0:0;7:19:0:simulated-197012938" on_node="node3" call-id="31" rc-code="0" op-status="0" interval="10000" last-rc-change="1795200013" op-digest="3ef575c5f050ae086f0f31bc8f085fdc" stream-position="43;7:19:97012938"/>
          </lrm_resource>
          <lrm_resource id="r2" type="Service" class="ocf" provider="sim" migration-source="2">
            <lrm_rsc_op id="r2_last_0" operation_key="r2_start_0" operation="start" transition-key="20:5:0:simulated-679049797" transition-magic="0:0;20:5:0:simulated-679049797" on_node="node3" call-id="42" rc-code="0" op-status="0" interval="0" last-rc-change="1795200023" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="69;20:5:79049797" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="r2_migrate_from_0" operation_key="r2_migrate_from_0" operation="migrate_from" transition-key="21:8:0:simulated-971240813" transition-magic="0:0;21:8:0:simulated-971240813" on_node="node3" call-id="38" rc-code="0" op-status="0" interval="0" last-rc-change="1795200019" migrate_source="node2" migrate_target="node3" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="65;21:8:71240813" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="r2_monitor_10000" operation_key="r2_monitor_10000" operation="monitor" transition-key="2:5:0:simulated-679049797" transition-magic="0:0;2:5:0:simulated-679049797" on_node="node3" call-id="43" rc-code="0" op-status="0" interval="10000" last-rc-change="1795200023" op-digest="3ef575c5f050ae086f0f31bc8f085fdc" stream-position="70;2:5:79049797"/>
            <lrm_rsc_op id="r2_last_failure_0" operation_key="r2_monitor_10000" operation="monitor" transition-key="20:8:0:simulated-971240813" transition-magic="0:7;20:8:0:simulated-971240813" on_node="node3" call-id="39" rc-code="7" op-status="0" interval="10000" last-rc-change="1795200023" op-digest="3ef575c5f050ae086f0f31bc8f085fdc" stream-position="67;20:8:71240813"/>
          </lrm_resource>
          <lrm_resource id="r4" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r4_last_0" operation_key="r4_monitor_0" operation="monitor" transition-key="20:1:7:simulated-197012938" transition-magic="0:7;20:1:7:simulated-197012938" on_node="node3" call-id="23" rc-code="7" op-status="0" interval="0" last-rc-change="1795200010" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="9;20:1:97012938" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="fence" type="fence_simulated" class="stonith">
            <lrm_rsc_op id="fence_last_0" operation_key="fence_start_0" operation="start" transition-key="41:29:0:simulated-197012938" transition-magic="0:0;41:29:0:simulated-197012938" on_node="node3" call-id="33" rc-code="0" op-status="0" interval="0" last-rc-change="1795200018" op-digest="f19127e0ab4cf726168d434854cd5c1f" stream-position="54;41:29:97012938"/>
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
          <lrm_resource id="r1a" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r1a_last_0" operation_key="r1a_stop_0" operation="stop" transition-key="5:17:0:simulated-197012938" transition-magic="0:0;5:17:0:simulated-197012938" on_node="node1" call-id="54" rc-code="0" op-status="0" interval="0" last-rc-change="1795200012" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="36;5:17:97012938" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="r1a_last_failure_0" operation_key="r1a_monitor_0" operation="monitor" transition-key="1:1:7:simulated-197012938" transition-magic="0:0;1:1:7:simulated-197012938" on_node="node1" call-id="40" rc-code="0" op-status="0" interval="0" last-rc-change="1795200010" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="2;1:1:97012938"/>
            <lrm_rsc_op id="r1a_monitor_10000" operation_key="r1a_monitor_10000" operation="monitor" transition-key="22:4:0:simulated-197012938" transition-magic="0:0;22:4:0:simulated-197012938" on_node="node1" call-id="43" rc-code="0" op-status="0" interval="10000" last-rc-change="1795200010" op-digest="3ef575c5f050ae086f0f31bc8f085fdc" stream-position="16;22:4:97012938"/>
          </lrm_resource>
          <lrm_resource id="r2" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r2_last_0" operation_key="r2_stop_0" operation="stop" transition-key="22:17:0:simulated-197012938" transition-magic="0:0;22:17:0:simulated-197012938" on_node="node1" call-id="56" rc-code="0" op-status="0" interval="0" last-rc-change="1795200012" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="37;22:17:97012938" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="r2_last_failure_0" operation_key="r2_monitor_0" operation="monitor" transition-key="2:1:7:simulated-197012938" transition-magic="0:0;2:1:7:simulated-197012938" on_node="node1" call-id="41" rc-code="0" op-status="0" interval="0" last-rc-change="1795200010" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="6;2:1:97012938"/>
          </lrm_resource>
          <lrm_resource id="fence" type="fence_simulated" class="stonith">
            <lrm_rsc_op id="fence_last_0" operation_key="fence_stop_0" operation="stop" transition-key="40:9:0:simulated-197012938" transition-magic="0:0;40:9:0:simulated-197012938" on_node="node1" call-id="47" rc-code="0" op-status="0" interval="0" last-rc-change="1795200011" op-digest="f19127e0ab4cf726168d434854cd5c1f" stream-position="25;40:9:97012938"/>
            <lrm_rsc_op id="fence_last_failure_0" operation_key="fence_monitor_0" operation="monitor" transition-key="4:4:7:simulated-197012938" transition-magic="0:0;4:4:7:simulated-197012938" on_node="node1" call-id="44" rc-code="0" op-status="0" interval="0" last-rc-change="1795200010" op-digest="f19127e0ab4cf726168d434854cd5c1f" stream-position="17;4:4:97012938"/>
          </lrm_resource>
          <lrm_resource id="r4" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r4_last_0" operation_key="r4_monitor_0" operation="monitor" transition-key="4:15:7:simulated-197012938" transition-magic="0:0;4:15:7:simulated-197012938" on_node="node1" call-id="52" rc-code="0" op-status="0" interval="0" last-rc-change="1795200011" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="35;4:15:97012938" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="r4_last_failure_0" operation_key="r4_monitor_0" operation="monitor" transition-key="4:15:7:simulated-197012938" transition-magic="0:0;4:15:7:simulated-197012938" on_node="node1" call-id="52" rc-code="0" op-status="0" interval="0" last-rc-change="1795200011" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="35;4:15:97012938"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="2" uname="node2" in_ccm="false" crmd="offline" join="down" expected="down"/>
    <tickets>
      <ticket_state id="ticket" granted="false"/>
    </tickets>
    <owed_work/>
  </status>
</cib>
