<!-- The guest and what it runs are stopped before the machine. -->
<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0" have-quorum="1" crm_feature_set="3.16.1" dc-uuid="alpha">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="cib-bootstrap-options-stonith-enabled" name="stonith-enabled" value="false"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="alpha" uname="alpha">
        <instance_attributes id="n-alpha">
          <nvpair id="n-alpha-standby" name="standby" value="on"/>
        </instance_attributes>
      </node>
      <node id="beta" uname="beta"/>
    </nodes>
    <resources>
      <primitive id="vm" class="ocf" provider="test" type="Agent">
        <meta_attributes id="vm-meta">
          <nvpair id="vm-meta-remote-node" name="remote-node" value="guest1"/>
        </meta_attributes>
      </primitive>
      <primitive id="app" class="ocf" provider="test" type="Agent"/>
    </resources>
    <constraints>
      <rsc_location id="l" rsc="app" node="guest1" score="INFINITY"/>
    </constraints>
  </configuration>
  <status>
    <node_state id="alpha" uname="alpha" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="alpha">
        <lrm_resources>
          <lrm_resource id="vm" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="vm_start_0" operation_key="vm_start_0" operation="start" transition-key="1:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:0;1:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="1" rc-code="0" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="guest1" class="ocf" provider="pacemaker" type="remote">
            <lrm_rsc_op id="guest1_start_0" operation_key="guest1_start_0" operation="start" transition-key="2:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:0;2:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="2" rc-code="0" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="beta" uname="beta" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="beta">
        <lrm_resources>
          <lrm_resource id="vm" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="vm_monitor_0" operation_key="vm_monitor_0" operation="monitor" transition-key="3:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:7;3:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="3" rc-code="7" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="guest1" uname="guest1" remote_node="true" in_ccm="true">
      <lrm id="guest1">
        <lrm_resources>
          <lrm_resource id="app" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="app_start_0" operation_key="app_start_0" operation="start" transition-key="4:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:0;4:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="4" rc-code="0" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
