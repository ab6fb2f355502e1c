<!-- beta was stopped in maintenance and still runs old, which is now called web. -->
<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0" have-quorum="1" crm_feature_set="3.16.1" dc-uuid="alpha">
  <configuration>
    <crm_config/>
    <nodes>
      <node id="alpha" uname="alpha"/>
      <node id="beta" uname="beta">
        <instance_attributes id="beta-instance">
          <nvpair id="beta-maintenance" name="maintenance" value="true"/>
        </instance_attributes>
      </node>
    </nodes>
    <resources>
      <primitive id="power" class="stonith" type="fence_test"/>
      <primitive id="web" class="ocf" provider="test" type="Agent"/>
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
          <lrm_resource id="web" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="web_last_0" operation_key="web_monitor_0" operation="monitor" transition-key="2:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:1;2:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="2" rc-code="1" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="web_last_failure_0" operation_key="web_monitor_0" operation="monitor" transition-key="3:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:1;3:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="3" rc-code="1" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="beta" uname="beta" in_ccm="false" crmd="offline" join="down" expected="down">
      <lrm id="beta">
        <lrm_resources>
          <lrm_resource id="power" class="stonith" type="fence_test">
            <lrm_rsc_op id="power_last_0" operation_key="power_monitor_0" operation="monitor" transition-key="4:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:7;4:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="4" rc-code="7" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="old" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="old_last_0" operation_key="old_start_0" operation="start" transition-key="5:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:0;5:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="5" rc-code="0" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
