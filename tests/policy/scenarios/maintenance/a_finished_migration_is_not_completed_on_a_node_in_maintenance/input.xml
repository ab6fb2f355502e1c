<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" epoch="7" num_updates="2" admin_epoch="0" have-quorum="1" dc-uuid="1">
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
    </crm_config>
    <nodes>
      <node id="1" uname="node1">
        <instance_attributes id="nodes-1">
          <nvpair id="nodes-1-standby" name="standby" value="on"/>
          <nvpair id="nodes-1-maintenance" name="maintenance" value="on"/>
        </instance_attributes>
      </node>
      <node id="2" uname="node2">
        <instance_attributes id="nodes-2">
          <nvpair id="nodes-2-standby" name="standby" value="off"/>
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
          <nvpair id="fence-parameters-pcmk_host_list" name="pcmk_host_list" value="node1 node2"/>
          <nvpair id="fence-parameters-pcmk_delay_max" name="pcmk_delay_max" value="3s"/>
        </instance_attributes>
      </primitive>
    </resources>
    <constraints>
      <rsc_colocation id="c2" score="INFINITY">
        <resource_set id="c2-all">
          <resource_ref id="r3"/>
        </resource_set>
      </rsc_colocation>
      <rsc_location id="r3-preference" rsc="r3" node="node2" score="1000"/>
    </constraints>
    <rsc_defaults>
      <meta_attributes id="resource-defaults">
        <nvpair id="resource-defaults-resource-stickiness" name="resource-stickiness" value="100"/>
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
          <nvpair id="status-1-master-r1a" name="master-r1a" value="27"/>
          <nvpair id="status-1-attribute-1" name="attribute-1" value="0"/>
        </instance_attributes>
      </transient_attributes>
      <lrm id="1">
        <lrm_resources>
          <lrm_resource id="r3" type="Service" class="ocf" provider="sim">
            <lrm_rsc_op id="r3_last_0" operation_key="r3_start_0" operation="start" transition-key="63:3:0:simulated-857496247" transition-magic="0:0;63:3:0:simulated-857496247" on_node="node1" call-id="11" rc-code="0" op-status="0" interval="0" last-rc-change="1795200002" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="11;63:3:57496247" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="r3_migrate_to_0" operation_key="r3_migrate_to_0" operation="migrate_to" transition-key="61:12:0:simulated-857496247" transition-magic="0:0;61:12:0:simulated-857496247" on_node="node1" call-id="35" rc-code="0" op-status="0" interval="0" last-rc-change="1795200012" migrate_source="node1" migrate_target="node2" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="38;61:12:57496247" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="fence" type="fence_simulated" class="stonith">
            <lrm_rsc_op id="fence_last_0" operation_key="fence_monitor_0" operation="monitor" transition-key="7:3:7:simulated-857496247" transition-magic="0:7;7:3:7:simulated-857496247" on_node="node1" call-id="16" rc-code="7" op-status="0" interval="0" last-rc-change="1795200002" op-digest="f0d506b55ce357bc35ef630328cf5067" stream-position="17;7:3:57496247"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="2" uname="node2" in_ccm="true" crmd="online" join="member" expected="member" cib-conflicts="" cib-disk-error="cannot write '/simulated-disk/cib.last.new': No space left on device">
      <transient_attributes id="2">
        <instance_attributes id="status-2">
          <nvpair id="status-2-.feature-set" name="#feature-set" value="3.16.1"/>
          <nvpair id="status-2-master-r1a" name="master-r1a" value="5"/>
        </instance_attributes>
      </transient_attributes>
      <lrm id="2">
        <lrm_resources>
          <lrm_resource id="r3" type="Service" class="ocf" provider="sim" migration-source="1">
            <lrm_rsc_op id="r3_last_0" operation_key="r3_monitor_0" operation="monitor" transition-key="11:3:7:simulated-857496247" transition-magic="0:7;11:3:7:simulated-857496247" on_node="node2" call-id="8" rc-code="7" op-status="0" interval="0" last-rc-change="1795200002" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="6;11:3:57496247" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="r3_migrate_from_0" operation_key="r3_migrate_from_0" operation="migrate_from" transition-key="62:12:0:simulated-857496247" transition-magic="0:0;62:12:0:simulated-857496247" on_node="node2" call-id="27" rc-code="0" op-status="0" interval="0" last-rc-change="1795200012" migrate_source="node1" migrate_target="node2" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="39;62:12:57496247" op-force-restart="  p  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="fence" type="fence_simulated" class="stonith">
            <lrm_rsc_op id="fence_last_0" operation_key="fence_start_0" operation="start" transition-key="59:5:0:simulated-857496247" transition-magic="0:0;59:5:0:simulated-857496247" on_node="node2" call-id="16" rc-code="0" op-status="0" interval="0" last-rc-change="1795200002" op-digest="f0d506b55ce357bc35ef630328cf5067" stream-position="19;59:5:57496247"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <owed_work/>
  </status>
</cib>
