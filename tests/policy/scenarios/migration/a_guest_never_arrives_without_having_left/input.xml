<!-- The connection has moved to beta and is not yet stopped on alpha, while vm is to move to far. -->
<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0" have-quorum="1" crm_feature_set="3.16.1" dc-uuid="alpha">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="cib-bootstrap-options-stonith-enabled" name="stonith-enabled" value="false"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="alpha" uname="alpha"/>
      <node id="beta" uname="beta"/>
      <node id="far" uname="far" type="remote"/>
    </nodes>
    <resources>
      <primitive id="far" class="ocf" provider="pacemaker" type="remote">
        <instance_attributes id="far-params">
          <nvpair id="far-params-server" name="server" value="192.0.2.99"/>
        </instance_attributes>
      </primitive>
      <primitive id="vm" class="ocf" provider="test" type="Agent">
        <meta_attributes id="vm-meta">
          <nvpair id="vm-meta-allow-migrate" name="allow-migrate" value="true"/>
        </meta_attributes>
      </primitive>
    </resources>
    <constraints>
      <rsc_location id="far-on-beta" rsc="far" node="beta" score="100"/>
      <rsc_location id="vm-on-far" rsc="vm" node="far" score="100"/>
    </constraints>
  </configuration>
  <status>
    <node_state id="alpha" uname="alpha" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="alpha">
        <lrm_resources>
          <lrm_resource id="far" class="ocf" provider="pacemaker" type="remote">
            <lrm_rsc_op id="far_start_0" operation_key="far_start_0" operation="start" transition-key="1:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:0;1:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="1" rc-code="0" op-status="0" interval="0" op-digest="55a6a079663dc6b7dc44da86d3f6ab18"/>
            <lrm_rsc_op id="far_migrate_to_0" operation_key="far_migrate_to_0" operation="migrate_to" transition-key="2:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:0;2:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="2" rc-code="0" op-status="0" interval="0" op-digest="55a6a079663dc6b7dc44da86d3f6ab18" migrate_source="alpha" migrate_target="beta"/>
          </lrm_resource>
          <lrm_resource id="vm" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="vm_monitor_0" operation_key="vm_monitor_0" operation="monitor" transition-key="3:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:7;3:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="3" rc-code="7" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="beta" uname="beta" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="beta">
        <lrm_resources>
          <lrm_resource id="far" class="ocf" provider="pacemaker" type="remote">
            <lrm_rsc_op id="far_migrate_from_0" operation_key="far_migrate_from_0" operation="migrate_from" transition-key="4:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:0;4:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="4" rc-code="0" op-status="0" interval="0" op-digest="55a6a079663dc6b7dc44da86d3f6ab18" migrate_source="alpha" migrate_target="beta"/>
          </lrm_resource>
          <lrm_resource id="vm" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="vm_start_0" operation_key="vm_start_0" operation="start" transition-key="5:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:0;5:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="5" rc-code="0" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="far" uname="far" remote_node="true" in_ccm="true">
      <lrm id="far">
        <lrm_resources>
          <lrm_resource id="vm" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="vm_monitor_0" operation_key="vm_monitor_0" operation="monitor" transition-key="6:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:7;6:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="6" rc-code="7" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
