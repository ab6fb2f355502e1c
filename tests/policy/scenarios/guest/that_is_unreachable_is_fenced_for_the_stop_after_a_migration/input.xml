<!-- web has migrated out of the guest. The connection has failed before web was stopped there. -->
<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0" have-quorum="1" crm_feature_set="3.16.1" dc-uuid="alpha">
  <configuration>
    <crm_config/>
    <nodes>
      <node id="alpha" uname="alpha"/>
    </nodes>
    <resources>
      <primitive id="power" class="stonith" type="fence_test"/>
      <primitive id="vm" class="ocf" provider="test" type="Agent">
        <meta_attributes id="vm-meta">
          <nvpair id="vm-remote-node" name="remote-node" value="guest"/>
        </meta_attributes>
      </primitive>
      <primitive id="web" class="ocf" provider="test" type="Agent">
        <meta_attributes id="web-meta">
          <nvpair id="web-allow-migrate" name="allow-migrate" value="true"/>
          <nvpair id="web-resource-stickiness" name="resource-stickiness" value="100"/>
        </meta_attributes>
      </primitive>
    </resources>
    <constraints/>
  </configuration>
  <status>
    <node_state id="alpha" uname="alpha" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="alpha">
        <lrm_resources>
          <lrm_resource id="vm" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="vm_start_0" operation_key="vm_start_0" operation="start" transition-key="1:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:0;1:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="1" rc-code="0" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="guest" class="ocf" provider="pacemaker" type="remote" container="vm">
            <lrm_rsc_op id="guest_start_0" operation_key="guest_start_0" operation="start" transition-key="2:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:0;2:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="2" rc-code="0" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="guest_monitor_30000" operation_key="guest_monitor_30000" operation="monitor" transition-key="3:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:1;3:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="3" rc-code="1" op-status="0" interval="30000" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="web" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="web_migrate_from_0" operation_key="web_migrate_from_0" operation="migrate_from" transition-key="4:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:0;4:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="4" rc-code="0" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" migrate_source="guest" migrate_target="alpha"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="guest" uname="guest" remote_node="true" in_ccm="true">
      <lrm id="guest">
        <lrm_resources>
          <lrm_resource id="web" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="web_migrate_to_0" operation_key="web_migrate_to_0" operation="migrate_to" transition-key="5:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:0;5:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="5" rc-code="0" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" migrate_source="guest" migrate_target="alpha"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
