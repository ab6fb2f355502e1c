<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" epoch="7" num_updates="3" admin_epoch="0" have-quorum="1" dc-uuid="2">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="cib-bootstrap-options-have-watchdog" name="have-watchdog" value="false"/>
        <nvpair id="cib-bootstrap-options-dc-version" name="dc-version" value="2.1.5-a3f44794f94"/>
        <nvpair id="cib-bootstrap-options-cluster-infrastructure" name="cluster-infrastructure" value="corosync"/>
      </cluster_property_set>
      <cluster_property_set id="drawn">
        <nvpair id="drawn-no-quorum-policy" name="no-quorum-policy" value="demote"/>
        <nvpair id="drawn-start-failure-is-fatal" name="start-failure-is-fatal" value="false"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="node1"/>
      <node id="2" uname="node2"/>
      <node id="3" uname="node3"/>
      <node id="4" uname="node4"/>
    </nodes>
    <resources>
      <clone id="r1">
        <meta_attributes id="r1-meta">
          <nvpair id="r1-meta-clone-max" name="clone-max" value="3"/>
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
      <primitive id="fence" class="stonith" type="fence_simulated">
        <meta_attributes id="fence-meta">
          <nvpair id="fence-meta-provides" name="provides" value="unfencing"/>
        </meta_attributes>
        <instance_attributes id="fence-parameters">
          <nvpair id="fence-parameters-pcmk_host_list" name="pcmk_host_list" value="node1 node2 node3 node4"/>
          <nvpair id="fence-parameters-pcmk_delay_base" name="pcmk_delay_base" value="node1:2s"/>
          <nvpair id="fence-parameters-devices" name="devices" value="5"/>
        </instance_attributes>
      </primitive>
      <primitive id="supply-a" class="stonith" type="fence_simulated">
        <instance_attributes id="supply-a-parameters">
          <nvpair id="supply-a-parameters-pcmk_host_list" name="pcmk_host_list" value="node1 node2 node3 node4"/>
        </instance_attributes>
      </primitive>
      <primitive id="supply-b" class="stonith" type="fence_simulated">
        <instance_attributes id="supply-b-parameters">
          <nvpair id="supply-b-parameters-pcmk_host_list" name="pcmk_host_list" value="node1 node2 node3 node4"/>
          <nvpair id="supply-b-parameters-pcmk_delay_base" name="pcmk_delay_base" value="node1:2s"/>
        </instance_attributes>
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
    <fencing-topology>
      <fencing-level id="level1" target-pattern=".*" index="1" devices="fence"/>
      <fencing-level id="level2" target-pattern=".*" index="2" devices="supply-a,supply-b"/>
    </fencing-topology>
  </configuration>
  <status>
    <node_state id="1" uname="node1" in_ccm="false" crmd="offline" join="member" expected="member">
      <transient_attributes id="1">
        <instance_attributes id="status-1">
          <nvpair id="status-1-.feature-set" name="#feature-set" value="3.16.1"/>
          <nvpair id="status-1-.systole-version" name="#systole-version" value="0.3.0"/>
          <nvpair id="status-1-.node-unfenced" name="#node-unfenced" value="1795200008"/>
          <nvpair id="status-1-.digests-all" name="#digests-all" value="fence:fence_simulated:207213f6c35b6ee8f5049d68911c8dda,"/>
          <nvpair id="status-1-.digests-secure" name="#digests-secure" value="fence:fence_simulated:caccedf729fb375c81501bc54f2b433a,"/>
          <nvpair id="status-1-master-r1a" name="master-r1a" value="6"/>
        </instance_attributes>
      </transient_attributes>
      <lrm id="1">
        <lrm_resources>
          <lrm_resource id="r1a" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r1a_last_0" operation_key="r1a_promote_0" operation="promote" transition-key="11:25:0:simulated-967996642" transition-magic="0:0;11:25:0:simulated-967996642" on_node="node1" call-id="17" rc-code="0" op-status="0" interval="0" last-rc-change="1795200009" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="38;11:25:67996642" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="fence" type="fence_simulated" class="stonith">
            <lrm_rsc_op id="fence_last_0" operation_key="fence_monitor_0" operation="monitor" transition-key="7:11:7:simulated-967996642" transition-magic="0:7;7:11:7:simulated-967996642" on_node="node1" call-id="10" rc-code="7" op-status="0" interval="0" last-rc-change="1795200006" op-digest="25721e3ea25d2369a32e6b0f687c94c1" stream-position="28;7:11:67996642"/>
          </lrm_resource>
          <lrm_resource id="supply-a" type="fence_simulated" class="stonith">
            <lrm_rsc_op id="supply-a_last_0" operation_key="supply-a_monitor_0" operation="monitor" transition-key="8:11:7:simulated-967996642" transition-magic="0:7;8:11:7:simulated-967996642" on_node="node1" call-id="12" rc-code="7" op-status="0" interval="0" last-rc-change="1795200006" op-digest="428698a1169220b1a1d320a63b722851" stream-position="32;8:11:67996642"/>
          </lrm_resource>
          <lrm_resource id="supply-b" type="fence_simulated" class="stonith">
            <lrm_rsc_op id="supply-b_last_0" operation_key="supply-b_start_0" operation="start" transition-key="34:22:0:simulated-967996642" transition-magic="-1:193;34:22:0:simulated-967996642" on_node="node1" call-id="-1" rc-code="193" op-status="-1" interval="0" last-rc-change="1795200008" op-digest="7750229e3a8bbc4b97a823cb7fe90279" stream-position="36;34:22:67996642"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="2" uname="node2" in_ccm="true" crmd="online" join="member" expected="member">
      <transient_attributes id="2">
        <instance_attributes id="status-2">
          <nvpair id="status-2-.feature-set" name="#feature-set" value="3.16.1"/>
          <nvpair id="status-2-.systole-version" name="#systole-version" value="0.3.0"/>
          <nvpair id="status-2-.node-unfenced" name="#node-unfenced" value="1795200013"/>
          <nvpair id="status-2-.digests-all" name="#digests-all" value="fence:fence_simulated:2032ab6933fa3d2fc902989857b6dc06,"/>
          <nvpair id="status-2-.digests-secure" name="#digests-secure" value="fence:fence_simulated:b50921ada046b66b33821df7f52cc29d,"/>
          <nvpair id="status-2-master-r1a" name="master-r1a" value="1"/>
        </instance_attributes>
      </transient_attributes>
      <lrm id="2">
        <lrm_resources>
          <lrm_resource id="r1a" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r1a_last_0" operation_key="r1a_start_0" operation="start" transition-key="16:14:0:simulated-967996642" transition-magic="0:0;16:14:0:simulated-967996642" on_node="node2" call-id="11" rc-code="0" op-status="0" interval="0" last-rc-change="1795200005" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="24;16:14:67996642" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="fence" type="fence_simulated" class="stonith">
            <lrm_rsc_op id="fence_last_0" operation_key="fence_stop_0" operation="stop" transition-key="36:13:0:simulated-338000747" transition-magic="-1:193;36:13:0:simulated-338000747" on_node="node2" call-id="-1" rc-code="193" op-status="-1" interval="0" last-rc-change="1795200014" op-digest="2032ab6933fa3d2fc902989857b6dc06" stream-position="45;36:13:38000747"/>
          </lrm_resource>
          <lrm_resource id="supply-a" type="fence_simulated" class="stonith">
            <lrm_rsc_op id="supply-a_last_0" operation_key="supply-a_monitor_0" operation="monitor" transition-key="15:11:7:simulated-967996642" transition-magic="0:7;15:11:7:simulated-967996642" on_node="node2" call-id="8" rc-code="7" op-status="0" interval="0" last-rc-change="1795200005" op-digest="428698a1169220b1a1d320a63b722851" stream-position="22;15:11:67996642"/>
          </lrm_resource>
          <lrm_resource id="supply-b" type="fence_simulated" class="stonith">
            <lrm_rsc_op id="supply-b_last_0" operation_key="supply-b_monitor_0" operation="monitor" transition-key="16:11:7:simulated-967996642" transition-magic="0:7;16:11:7:simulated-967996642" on_node="node2" call-id="10" rc-code="7" op-status="0" interval="0" last-rc-change="1795200005" op-digest="7750229e3a8bbc4b97a823cb7fe90279" stream-position="23;16:11:67996642"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="3" uname="node3" in_ccm="true" crmd="online" join="member" expected="member">
      <transient_attributes id="3">
        <instance_attributes id="status-3">
          <nvpair id="status-3-.feature-set" name="#feature-set" value="3.16.1"/>
          <nvpair id="status-3-.systole-version" name="#systole-version" value="0.3.0"/>
          <nvpair id="status-3-.node-unfenced" name="#node-unfenced" value="1795200013"/>
          <nvpair id="status-3-.digests-all" name="#digests-all" value="fence:fence_simulated:2032ab6933fa3d2fc902989857b6dc06,"/>
          <nvpair id="status-3-.digests-secure" name="#digests-secure" value="fence:fence_simulated:b50921ada046b66b33821df7f52cc29d,"/>
          <nvpair id="status-3-master-r1a" name="master-r1a" value="6"/>
          <nvpair id="status-3-fail-count-supply-b.start_0" name="fail-count-supply-b#start_0" value="1"/>
          <nvpair id="status-3-last-failure-supply-b.start_0" name="last-failure-supply-b#start_0" value="1795200014"/>
        </instance_attributes>
      </transient_attributes>
      <lrm id="3">
        <lrm_resources>
          <lrm_resource id="r1a" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r1a_last_0" operation_key="r1a_start_0" operation="start" transition-key="18:14:0:simulated-967996642" transition-magic="0:0;18:14:0:simulated-967996642" on_node="node3" call-id="15" rc-code="0" op-status="0" interval="0" last-rc-change="1795200005" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="25;18:14:67996642" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="r1a_monitor_10000" operation_key="r1a_monitor_10000" operation="monitor" transition-key="17:25:0:simulated-967996642" transition-magic="0:0;17:25:0:simulated-967996642" on_node="node3" call-id="17" rc-code="0" op-status="0" interval="10000" last-rc-change="1795200009" op-digest="3ef575c5f050ae086f0f31bc8f085fdc" stream-position="37;17:25:67996642"/>
          </lrm_resource>
          <lrm_resource id="fence" type="fence_simulated" class="stonith">
            <lrm_rsc_op id="fence_last_0" operation_key="fence_monitor_0" operation="monitor" transition-key="23:7:7:simulated-967996642" transition-magic="0:7;23:7:7:simulated-967996642" on_node="node3" call-id="10" rc-code="7" op-status="0" interval="0" last-rc-change="1795200003" op-digest="25721e3ea25d2369a32e6b0f687c94c1" stream-position="12;23:7:67996642"/>
          </lrm_resource>
          <lrm_resource id="supply-a" type="fence_simulated" class="stonith">
            <lrm_rsc_op id="supply-a_last_0" operation_key="supply-a_monitor_0" operation="monitor" transition-key="24:7:7:simulated-967996642" transition-magic="0:7;24:7:7:simulated-967996642" on_node="node3" call-id="12" rc-code="7" op-status="0" interval="0" last-rc-change="1795200003" op-digest="428698a1169220b1a1d320a63b722851" stream-position="13;24:7:67996642"/>
          </lrm_resource>
          <lrm_resource id="supply-b" type="fence_simulated" class="stonith">
            <lrm_rsc_op id="supply-b_last_0" operation_key="supply-b_stop_0" operation="stop" transition-key="3:12:0:simulated-338000747" transition-magic="-1:193;3:12:0:simulated-338000747" on_node="node3" call-id="-1" rc-code="193" op-status="-1" interval="0" last-rc-change="1795200014" op-digest="7750229e3a8bbc4b97a823cb7fe90279" stream-position="44;3:12:38000747"/>
            <lrm_rsc_op id="supply-b_last_failure_0" operation_key="supply-b_start_0" operation="start" transition-key="38:11:0:simulated-338000747" transition-magic="0:1;38:11:0:simulated-338000747" on_node="node3" call-id="20" rc-code="1" op-status="0" interval="0" last-rc-change="1795200014" op-digest="7750229e3a8bbc4b97a823cb7fe90279" stream-position="43;38:11:38000747"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="4" uname="node4" in_ccm="true" crmd="online" join="member" expected="member">
      <transient_attributes id="4">
        <instance_attributes id="status-4">
          <nvpair id="status-4-.feature-set" name="#feature-set" value="3.16.1"/>
          <nvpair id="status-4-.systole-version" name="#systole-version" value="0.3.0"/>
          <nvpair id="status-4-.node-unfenced" name="#node-unfenced" value="1795200012"/>
          <nvpair id="status-4-.digests-all" name="#digests-all" value="fence:fence_simulated:2032ab6933fa3d2fc902989857b6dc06,"/>
          <nvpair id="status-4-.digests-secure" name="#digests-secure" value="fence:fence_simulated:b50921ada046b66b33821df7f52cc29d,"/>
        </instance_attributes>
      </transient_attributes>
      <lrm id="4">
        <lrm_resources>
          <lrm_resource id="r1a" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r1a_last_0" operation_key="r1a_monitor_0" operation="monitor" transition-key="26:3:7:simulated-967996642" transition-magic="0:7;26:3:7:simulated-967996642" on_node="node4" call-id="2" rc-code="7" op-status="0" interval="0" last-rc-change="1795200002" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="1;26:3:67996642" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="fence" type="fence_simulated" class="stonith">
            <lrm_rsc_op id="fence_last_0" operation_key="fence_monitor_0" operation="monitor" transition-key="30:3:7:simulated-967996642" transition-magic="0:7;30:3:7:simulated-967996642" on_node="node4" call-id="10" rc-code="7" op-status="0" interval="0" last-rc-change="1795200002" op-digest="25721e3ea25d2369a32e6b0f687c94c1" stream-position="5;30:3:67996642"/>
          </lrm_resource>
          <lrm_resource id="supply-a" type="fence_simulated" class="stonith">
            <lrm_rsc_op id="supply-a_last_0" operation_key="supply-a_start_0" operation="start" transition-key="33:22:0:simulated-967996642" transition-magic="0:0;33:22:0:simulated-967996642" on_node="node4" call-id="17" rc-code="0" op-status="0" interval="0" last-rc-change="1795200007" op-digest="428698a1169220b1a1d320a63b722851" stream-position="34;33:22:67996642"/>
          </lrm_resource>
          <lrm_resource id="supply-b" type="fence_simulated" class="stonith">
            <lrm_rsc_op id="supply-b_last_0" operation_key="supply-b_monitor_0" operation="monitor" transition-key="32:3:7:simulated-967996642" transition-magic="0:7;32:3:7:simulated-967996642" on_node="node4" call-id="14" rc-code="7" op-status="0" interval="0" last-rc-change="1795200002" op-digest="7750229e3a8bbc4b97a823cb7fe90279" stream-position="7;32:3:67996642"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
