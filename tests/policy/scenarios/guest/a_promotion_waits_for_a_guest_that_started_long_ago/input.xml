<!-- The records of the guest and its connection were erased. An instance may be promoted there. -->
<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0" have-quorum="1" crm_feature_set="3.16.1" dc-uuid="alpha">
  <configuration>
    <crm_config/>
    <nodes>
      <node id="alpha" uname="alpha">
        <instance_attributes id="alpha-instance">
          <nvpair id="alpha-master-copy" name="master-copy" value="5"/>
        </instance_attributes>
      </node>
    </nodes>
    <resources>
      <primitive id="power" class="stonith" type="fence_test"/>
      <primitive id="vm" class="ocf" provider="test" type="Agent">
        <meta_attributes id="vm-meta">
          <nvpair id="vm-remote-node" name="remote-node" value="guest"/>
        </meta_attributes>
      </primitive>
      <clone id="copies">
        <meta_attributes id="copies-meta">
          <nvpair id="copies-promotable" name="promotable" value="true"/>
        </meta_attributes>
        <primitive id="copy" class="ocf" provider="test" type="Agent"/>
      </clone>
    </resources>
    <constraints>
      <rsc_location id="copies-guest" rsc="copies" node="guest" score="-INFINITY"/>
    </constraints>
  </configuration>
  <status>
    <node_state id="alpha" uname="alpha" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="alpha">
        <lrm_resources>
          <lrm_resource id="power" class="stonith" type="fence_test">
            <lrm_rsc_op id="power_last_0" operation_key="power_monitor_0" operation="monitor" transition-key="21:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:0;21:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="21" rc-code="0" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="copy" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="copy_last_0" operation_key="copy_monitor_0" operation="monitor" transition-key="22:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:0;22:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="22" rc-code="0" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="vm" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="vm_last_0" operation_key="vm_start_0" operation="start" transition-key="30:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:0;30:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="30" last-rc-change="1699990000" rc-code="0" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="guest" class="ocf" provider="pacemaker" type="remote">
            <lrm_rsc_op id="guest_last_0" operation_key="guest_monitor_0" operation="monitor" transition-key="30:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:7;30:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="31" rc-code="7" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="guest" uname="guest" remote_node="true" in_ccm="false"/>
  </status>
</cib>
