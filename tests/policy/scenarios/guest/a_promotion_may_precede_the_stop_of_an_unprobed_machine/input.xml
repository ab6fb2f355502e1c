<!-- The constraint wins over the order that only stands in for the missing probe. -->
<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0" have-quorum="1" crm_feature_set="3.16.1" dc-uuid="alpha">
  <configuration>
    <crm_config/>
    <nodes>
      <node id="alpha" uname="alpha">
        <instance_attributes id="alpha-i">
          <nvpair id="alpha-s" name="master-copy" value="5"/>
        </instance_attributes>
      </node>
      <node id="beta" uname="beta">
        <instance_attributes id="beta-i">
          <nvpair id="beta-s" name="master-copy" value="4"/>
        </instance_attributes>
      </node>
    </nodes>
    <resources>
      <primitive id="power" class="stonith" type="fence_test"/>
      <primitive id="vm" class="ocf" provider="test" type="Agent">
        <meta_attributes id="vm-m">
          <nvpair id="vm-remote_node" name="remote-node" value="guest"/>
          <nvpair id="vm-target_role" name="target-role" value="Stopped"/>
        </meta_attributes>
      </primitive>
      <clone id="copies">
        <meta_attributes id="copies-m">
          <nvpair id="copies-promotable" name="promotable" value="true"/>
        </meta_attributes>
        <primitive id="copy" class="ocf" provider="test" type="Agent"/>
      </clone>
    </resources>
    <constraints>
      <rsc_location id="l-copies-guest" rsc="copies" node="guest" score="-INFINITY"/>
      <rsc_order id="o-copies-vm" first="copies" first-action="promote" then="vm" then-action="stop" symmetrical="false"/>
    </constraints>
  </configuration>
  <status>
    <node_state id="alpha" uname="alpha" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="alpha">
        <lrm_resources>
          <lrm_resource id="power" class="stonith" type="fence_test">
            <lrm_rsc_op id="power_last_0" operation_key="power_start_0" operation="start" transition-key="21:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:0;21:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="21" rc-code="0" op-status="0" interval="0" last-rc-change="1000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="copy" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="copy_last_0" operation_key="copy_start_0" operation="start" transition-key="22:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:0;22:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="22" rc-code="0" op-status="0" interval="0" last-rc-change="1000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="vm" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="vm_last_0" operation_key="vm_start_0" operation="start" transition-key="23:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:0;23:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="23" rc-code="0" op-status="0" interval="0" last-rc-change="1000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="guest" class="ocf" provider="pacemaker" type="remote" container="vm">
            <lrm_rsc_op id="guest_last_0" operation_key="guest_start_0" operation="start" transition-key="24:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:0;24:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="24" rc-code="0" op-status="0" interval="0" last-rc-change="1000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="beta" uname="beta" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="beta">
        <lrm_resources>
          <lrm_resource id="power" class="stonith" type="fence_test">
            <lrm_rsc_op id="power_last_0" operation_key="power_monitor_0" operation="monitor" transition-key="25:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:7;25:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="25" rc-code="7" op-status="0" interval="0" last-rc-change="1000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="copy" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="copy_last_0" operation_key="copy_start_0" operation="start" transition-key="26:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:0;26:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="26" rc-code="0" op-status="0" interval="0" last-rc-change="1000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="vm" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="vm_last_0" operation_key="vm_monitor_0" operation="monitor" transition-key="27:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:7;27:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="27" rc-code="7" op-status="0" interval="0" last-rc-change="1000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="guest" class="ocf" provider="pacemaker" type="remote" container="vm">
            <lrm_rsc_op id="guest_last_0" operation_key="guest_monitor_0" operation="monitor" transition-key="28:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:7;28:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="28" rc-code="7" op-status="0" interval="0" last-rc-change="1000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="guest" uname="guest" remote_node="true" in_ccm="true">
      <lrm id="guest">
        <lrm_resources/>
      </lrm>
    </node_state>
  </status>
</cib>
