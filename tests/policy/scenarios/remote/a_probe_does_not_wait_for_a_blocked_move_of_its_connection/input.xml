<!-- A frozen resource keeps the connection from moving. The resource web may run behind it. -->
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
    </nodes>
    <resources>
      <primitive id="far" class="ocf" provider="pacemaker" type="remote"/>
      <primitive id="held" class="ocf" provider="test" type="Agent"/>
      <primitive id="web" class="ocf" provider="test" type="Agent"/>
      <primitive id="base" class="ocf" provider="test" type="Agent">
        <meta_attributes id="base-meta">
          <nvpair id="base-target-role" name="target-role" value="Stopped"/>
        </meta_attributes>
      </primitive>
    </resources>
    <constraints>
      <rsc_location id="web-beta" rsc="web" node="beta" score="100"/>
      <rsc_location id="held-far" rsc="held" node="far" score="INFINITY"/>
      <rsc_location id="far-alpha" rsc="far" node="alpha" score="-INFINITY"/>
      <rsc_ticket id="t" rsc="held" ticket="site" loss-policy="freeze"/>
    </constraints>
  </configuration>
  <status>
    <node_state id="alpha" uname="alpha" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="alpha">
        <lrm_resources>
          <lrm_resource id="web" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="web_last_0" operation_key="web_monitor_0" operation="monitor" transition-key="1:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:7;1:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="1" rc-code="7" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="held" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="held_last_0" operation_key="held_monitor_0" operation="monitor" transition-key="2:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:7;2:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="2" rc-code="7" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="base" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="base_last_0" operation_key="base_monitor_0" operation="monitor" transition-key="3:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:7;3:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="3" rc-code="7" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="far" class="ocf" provider="pacemaker" type="remote">
            <lrm_rsc_op id="far_last_0" operation_key="far_start_0" operation="start" transition-key="10:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:0;10:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="10" rc-code="0" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="beta" uname="beta" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="beta">
        <lrm_resources>
          <lrm_resource id="web" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="web_last_0" operation_key="web_monitor_0" operation="monitor" transition-key="1:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:7;1:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="1" rc-code="7" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="held" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="held_last_0" operation_key="held_monitor_0" operation="monitor" transition-key="2:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:7;2:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="2" rc-code="7" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="base" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="base_last_0" operation_key="base_monitor_0" operation="monitor" transition-key="3:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:7;3:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="3" rc-code="7" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="far" class="ocf" provider="pacemaker" type="remote">
            <lrm_rsc_op id="far_last_0" operation_key="far_monitor_0" operation="monitor" transition-key="4:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:7;4:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="4" rc-code="7" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="far" uname="far" remote_node="true" in_ccm="true">
      <lrm id="far">
        <lrm_resources>
          <lrm_resource id="base" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="base_last_0" operation_key="base_monitor_0" operation="monitor" transition-key="1:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:7;1:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="1" rc-code="7" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="held" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="held_last_0" operation_key="held_start_0" operation="start" transition-key="10:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:0;10:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="10" rc-code="0" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <tickets>
      <ticket_state id="site" granted="false" last-granted="1"/>
    </tickets>
  </status>
</cib>
