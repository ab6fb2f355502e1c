<!-- web may run in the failed machine, which has to stop after disk. -->
<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0" have-quorum="1" crm_feature_set="3.16.1" dc-uuid="alpha">
  <configuration>
    <crm_config/>
    <nodes>
      <node id="alpha" uname="alpha"/>
    </nodes>
    <resources>
      <primitive id="power" class="stonith" type="fence_test"/>
      <primitive id="vm" class="ocf" provider="test" type="Agent">
        <meta_attributes id="vm-meta_attributes">
          <nvpair id="vm-remote-node" name="remote-node" value="inside"/>
        </meta_attributes>
      </primitive>
      <primitive id="disk" class="ocf" provider="test" type="Agent">
        <meta_attributes id="disk-meta_attributes">
          <nvpair id="disk-target-role" name="target-role" value="Stopped"/>
        </meta_attributes>
      </primitive>
      <primitive id="web" class="ocf" provider="test" type="Agent"/>
    </resources>
    <constraints>
      <rsc_order id="disk-web" first="disk" then="web"/>
      <rsc_order id="vm-disk" first="vm" then="disk"/>
    </constraints>
  </configuration>
  <status>
    <node_state id="alpha" uname="alpha" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="alpha">
        <lrm_resources>
          <lrm_resource id="power" class="stonith" type="fence_test">
            <lrm_rsc_op id="power_last_0" operation_key="power_start_0" operation="start" transition-key="8:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:0;8:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="8" rc-code="0" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="vm" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="vm_last_0" operation_key="vm_start_0" operation="start" transition-key="9:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:1;9:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="9" rc-code="1" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="inside" class="ocf" provider="pacemaker" type="remote" container="vm">
            <lrm_rsc_op id="inside_last_0" operation_key="inside_start_0" operation="start" transition-key="10:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:0;10:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="10" rc-code="0" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="disk" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="disk_last_0" operation_key="disk_start_0" operation="start" transition-key="11:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:0;11:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="11" rc-code="0" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="web" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="web_last_0" operation_key="web_monitor_0" operation="monitor" transition-key="12:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:7;12:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="12" rc-code="7" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
