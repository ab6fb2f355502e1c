<!-- typo has never worked, and its agent has refused the start. Now web has crashed. -->
<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0" have-quorum="1" crm_feature_set="3.16.1" dc-uuid="alpha">
  <configuration>
    <crm_config/>
    <nodes>
      <node id="alpha" uname="alpha"/>
      <node id="beta" uname="beta"/>
    </nodes>
    <resources>
      <primitive id="power" class="stonith" type="fence_test"/>
      <group id="shop">
        <meta_attributes id="shop-meta">
          <nvpair id="shop-stickiness" name="resource-stickiness" value="1"/>
        </meta_attributes>
        <primitive id="address" class="ocf" provider="test" type="Agent"/>
        <primitive id="web" class="ocf" provider="test" type="Agent">
          <operations>
            <op id="web-monitor" name="monitor" interval="10s"/>
          </operations>
        </primitive>
        <primitive id="typo" class="ocf" provider="test" type="Agent"/>
      </group>
    </resources>
    <constraints/>
  </configuration>
  <status>
    <node_state id="alpha" uname="alpha" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="alpha">
        <lrm_resources>
          <lrm_resource id="address" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="address_last_0" operation_key="address_start_0" operation="start" transition-key="1:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:0;1:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="2" rc-code="0" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="web" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="web_last_0" operation_key="web_start_0" operation="start" transition-key="1:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:0;1:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="2" rc-code="0" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="web_last_failure_0" operation_key="web_monitor_10000" operation="monitor" transition-key="1:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:7;1:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="5" rc-code="7" op-status="0" interval="10000"/>
          </lrm_resource>
          <lrm_resource id="typo" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="typo_last_0" operation_key="typo_stop_0" operation="stop" transition-key="1:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:5;1:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="2" rc-code="5" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
      <transient_attributes id="alpha">
        <instance_attributes id="status-alpha">
          <nvpair id="alpha-systole-spared-stop-1-typo" name="systole-spared-stop-1-typo" value="refused"/>
          <nvpair id="alpha-start" name="fail-count-typo#start_0" value="INFINITY"/>
          <nvpair id="alpha-stop" name="fail-count-typo#stop_0" value="INFINITY"/>
        </instance_attributes>
      </transient_attributes>
    </node_state>
    <node_state id="beta" uname="beta" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="beta">
        <lrm_resources>
          <lrm_resource id="address" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="address_last_0" operation_key="address_monitor_0" operation="monitor" transition-key="1:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:7;1:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="2" rc-code="7" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="web" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="web_last_0" operation_key="web_monitor_0" operation="monitor" transition-key="1:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:7;1:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="2" rc-code="7" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="typo" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="typo_last_0" operation_key="typo_monitor_0" operation="monitor" transition-key="1:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:7;1:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="2" rc-code="7" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
