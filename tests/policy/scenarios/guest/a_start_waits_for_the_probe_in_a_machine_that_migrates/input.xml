<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" epoch="8" num_updates="2" admin_epoch="0" have-quorum="1" dc-uuid="1">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="fencing" name="stonith-enabled" value="false"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="node1"/>
      <node id="2" uname="node2"/>
    </nodes>
    <resources>
      <primitive id="machine" class="ocf" provider="sim" type="Service">
        <meta_attributes id="machine-meta">
          <nvpair id="machine-migrates" name="allow-migrate" value="true"/>
          <nvpair id="machine-guest" name="remote-node" value="guest"/>
        </meta_attributes>
      </primitive>
      <primitive id="web" class="ocf" provider="sim" type="Service">
        <meta_attributes id="web-meta">
          <nvpair id="web-migrates" name="allow-migrate" value="true"/>
        </meta_attributes>
      </primitive>
    </resources>
    <constraints>
      <rsc_location id="machine-moves" rsc="machine" node="node2" score="100"/>
      <rsc_location id="web-prefers" rsc="web" node="node1" score="100"/>
    </constraints>
  </configuration>
  <status>
    <node_state id="1" uname="node1" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="1">
        <lrm_resources>
          <lrm_resource id="machine" class="ocf" provider="sim" type="Service">
            <lrm_rsc_op id="machine_last_0" operation_key="machine_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:1:7:x" transition-magic="0:0;1:1:7:x" on_node="node1" call-id="1" rc-code="0" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="web" class="ocf" provider="sim" type="Service">
            <lrm_rsc_op id="web_last_0" operation_key="web_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:1:7:x" transition-magic="0:7;1:1:7:x" on_node="node1" call-id="2" rc-code="7" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="guest" class="ocf" provider="pacemaker" type="remote" container="machine">
            <lrm_rsc_op id="guest_last_0" operation_key="guest_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:1:7:x" transition-magic="0:7;1:1:7:x" on_node="node1" call-id="3" rc-code="7" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="2" uname="node2" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="2">
        <lrm_resources>
          <lrm_resource id="machine" class="ocf" provider="sim" type="Service">
            <lrm_rsc_op id="machine_last_0" operation_key="machine_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:1:7:x" transition-magic="0:7;1:1:7:x" on_node="node2" call-id="1" rc-code="7" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="web" class="ocf" provider="sim" type="Service">
            <lrm_rsc_op id="web_last_0" operation_key="web_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:1:7:x" transition-magic="0:7;1:1:7:x" on_node="node2" call-id="2" rc-code="7" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="guest" class="ocf" provider="pacemaker" type="remote" container="machine">
            <lrm_rsc_op id="guest_last_0" operation_key="guest_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:1:7:x" transition-magic="0:7;1:1:7:x" on_node="node2" call-id="3" rc-code="7" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
