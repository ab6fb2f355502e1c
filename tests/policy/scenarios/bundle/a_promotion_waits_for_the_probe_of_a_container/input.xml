<!-- The second container may run on beta, with the promoted instance in it. -->
<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0" have-quorum="1" crm_feature_set="3.16.1" dc-uuid="alpha">
  <configuration>
    <crm_config/>
    <nodes>
      <node id="alpha" uname="alpha">
        <instance_attributes id="alpha-instance">
          <nvpair id="alpha-master-copy" name="master-copy" value="5"/>
        </instance_attributes>
      </node>
      <node id="beta" uname="beta">
        <instance_attributes id="beta-instance">
          <nvpair id="beta-standby" name="standby" value="on"/>
        </instance_attributes>
      </node>
    </nodes>
    <resources>
      <primitive id="power" class="stonith" type="fence_test"/>
      <bundle id="box">
        <podman image="test" replicas="2" promoted-max="1"/>
        <network control-port="3121"/>
        <primitive id="copy" class="ocf" provider="test" type="Agent"/>
      </bundle>
    </resources>
    <constraints/>
  </configuration>
  <status>
    <node_state id="alpha" uname="alpha" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="alpha">
        <lrm_resources>
          <lrm_resource id="power" class="stonith" type="fence_test">
            <lrm_rsc_op id="power_last_0" operation_key="power_monitor_0" operation="monitor" transition-key="32:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:0;32:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="32" rc-code="0" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="box-podman-0" class="ocf" provider="heartbeat" type="podman">
            <lrm_rsc_op id="box-podman-0_last_0" operation_key="box-podman-0_monitor_0" operation="monitor" transition-key="33:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:0;33:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="33" rc-code="0" op-status="0" interval="0" op-digest="5951305e0b9d9692e3105f81714aec0a"/>
          </lrm_resource>
          <lrm_resource id="box-0" class="ocf" provider="pacemaker" type="remote" container="box-podman-0">
            <lrm_rsc_op id="box-0_last_0" operation_key="box-0_monitor_0" operation="monitor" transition-key="34:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:0;34:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="34" rc-code="0" op-status="0" interval="0" op-digest="93ec4c78f45fa81388eb7016d9657c87"/>
          </lrm_resource>
          <lrm_resource id="box-podman-1" class="ocf" provider="heartbeat" type="podman">
            <lrm_rsc_op id="box-podman-1_last_0" operation_key="box-podman-1_monitor_0" operation="monitor" transition-key="35:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:7;35:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="35" rc-code="7" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="box-1" class="ocf" provider="pacemaker" type="remote" container="box-podman-1">
            <lrm_rsc_op id="box-1_last_0" operation_key="box-1_monitor_0" operation="monitor" transition-key="36:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:7;36:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="36" rc-code="7" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="beta" uname="beta" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="beta">
        <lrm_resources>
          <lrm_resource id="power" class="stonith" type="fence_test">
            <lrm_rsc_op id="power_last_0" operation_key="power_monitor_0" operation="monitor" transition-key="37:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:7;37:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="37" rc-code="7" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="box-podman-0" class="ocf" provider="heartbeat" type="podman">
            <lrm_rsc_op id="box-podman-0_last_0" operation_key="box-podman-0_monitor_0" operation="monitor" transition-key="38:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:7;38:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="38" rc-code="7" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="box-0" class="ocf" provider="pacemaker" type="remote" container="box-podman-0">
            <lrm_rsc_op id="box-0_last_0" operation_key="box-0_monitor_0" operation="monitor" transition-key="39:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:7;39:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="39" rc-code="7" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="box-0" uname="box-0" remote_node="true" in_ccm="true">
      <transient_attributes id="box-0">
        <instance_attributes id="box-0-instance">
          <nvpair id="box-0-master-copy" name="master-copy" value="5"/>
        </instance_attributes>
      </transient_attributes>
      <lrm id="box-0">
        <lrm_resources>
          <lrm_resource id="copy" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="copy_last_0" operation_key="copy_monitor_0" operation="monitor" transition-key="31:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:0;31:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="31" rc-code="0" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
