<!-- The machine was refreshed on beta, where it still runs. Then beta was lost. -->
<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0" have-quorum="1" crm_feature_set="3.16.1" dc-uuid="alpha">
  <configuration>
    <crm_config/>
    <nodes>
      <node id="alpha" uname="alpha"/>
      <node id="beta" uname="beta"/>
    </nodes>
    <resources>
      <primitive id="power" class="stonith" type="fence_test"/>
      <primitive id="vm" class="ocf" provider="test" type="Agent">
        <meta_attributes id="vm-meta">
          <nvpair id="vm-remote-node" name="remote-node" value="guest"/>
          <nvpair id="vm-target-role" name="target-role" value="Stopped"/>
        </meta_attributes>
      </primitive>
      <primitive id="web" class="ocf" provider="test" type="Agent">
        <meta_attributes id="web-meta">
          <nvpair id="web-requires" name="requires" value="quorum"/>
        </meta_attributes>
      </primitive>
    </resources>
    <constraints/>
  </configuration>
  <status>
    <node_state id="alpha" uname="alpha" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="alpha">
        <lrm_resources>
          <lrm_resource id="power" class="stonith" type="fence_test">
            <lrm_rsc_op id="power_last_0" operation_key="power_start_0" operation="start" transition-key="1:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:0;1:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="1" rc-code="0" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="vm" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="vm_last_0" operation_key="vm_monitor_0" operation="monitor" transition-key="2:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:7;2:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="2" rc-code="7" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="guest" class="ocf" provider="pacemaker" type="remote" container="vm">
            <lrm_rsc_op id="guest_last_0" operation_key="guest_monitor_0" operation="monitor" transition-key="3:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:7;3:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="3" rc-code="7" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="web" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="web_last_0" operation_key="web_monitor_0" operation="monitor" transition-key="4:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:7;4:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="4" rc-code="7" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="beta" uname="beta" in_ccm="false" crmd="offline" join="member" expected="member">
      <lrm id="beta">
        <lrm_resources>
          <lrm_resource id="power" class="stonith" type="fence_test">
            <lrm_rsc_op id="power_last_0" operation_key="power_monitor_0" operation="monitor" transition-key="5:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:7;5:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="5" rc-code="7" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="guest" class="ocf" provider="pacemaker" type="remote" container="vm">
            <lrm_rsc_op id="guest_last_0" operation_key="guest_start_0" operation="start" transition-key="6:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:0;6:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="6" rc-code="0" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="guest_monitor_30000" operation_key="guest_monitor_30000" operation="monitor" transition-key="7:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:1;7:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="7" rc-code="1" op-status="0" interval="30000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="web" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="web_last_0" operation_key="web_monitor_0" operation="monitor" transition-key="8:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:7;8:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="8" rc-code="7" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="guest" uname="guest" remote_node="true" in_ccm="true">
      <lrm id="guest">
        <lrm_resources>
          <lrm_resource id="web" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="web_last_0" operation_key="web_start_0" operation="start" transition-key="9:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:0;9:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="9" rc-code="0" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
