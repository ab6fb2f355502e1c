<!-- The connection is still starting, so a probe could not be sent yet. -->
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
      <primitive id="far" class="ocf" provider="pacemaker" type="remote"/>
      <clone id="copies">
        <meta_attributes id="copies-m">
          <nvpair id="copies-promotable" name="promotable" value="true"/>
        </meta_attributes>
        <primitive id="copy" class="ocf" provider="test" type="Agent"/>
      </clone>
      <primitive id="ip" class="ocf" provider="test" type="Agent"/>
    </resources>
    <constraints>
      <rsc_location id="l-copies-far" rsc="copies" node="far" score="-INFINITY"/>
      <rsc_location id="l-ip-far" rsc="ip" node="far" score="-INFINITY"/>
    </constraints>
  </configuration>
  <status>
    <node_state id="alpha" uname="alpha" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="alpha">
        <lrm_resources>
          <lrm_resource id="power" class="stonith" type="fence_test">
            <lrm_rsc_op id="power_last_0" operation_key="power_start_0" operation="start" transition-key="61:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:0;61:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="61" rc-code="0" op-status="0" interval="0" last-rc-change="1000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="copy" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="copy_last_0" operation_key="copy_monitor_0" operation="monitor" transition-key="62:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:7;62:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="62" rc-code="7" op-status="0" interval="0" last-rc-change="1000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="ip" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="ip_last_0" operation_key="ip_monitor_0" operation="monitor" transition-key="63:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:7;63:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="63" rc-code="7" op-status="0" interval="0" last-rc-change="1000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="far" class="ocf" provider="pacemaker" type="remote">
            <lrm_rsc_op id="far_last_0" operation_key="far_start_0" operation="start" transition-key="64:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="-1:193;64:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="-1" rc-code="193" op-status="-1" interval="0" last-rc-change="1000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="beta" uname="beta" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="beta">
        <lrm_resources>
          <lrm_resource id="power" class="stonith" type="fence_test">
            <lrm_rsc_op id="power_last_0" operation_key="power_monitor_0" operation="monitor" transition-key="65:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:7;65:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="65" rc-code="7" op-status="0" interval="0" last-rc-change="1000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="copy" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="copy_last_0" operation_key="copy_monitor_0" operation="monitor" transition-key="66:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:7;66:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="66" rc-code="7" op-status="0" interval="0" last-rc-change="1000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="ip" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="ip_last_0" operation_key="ip_monitor_0" operation="monitor" transition-key="67:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:7;67:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="67" rc-code="7" op-status="0" interval="0" last-rc-change="1000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="far" class="ocf" provider="pacemaker" type="remote">
            <lrm_rsc_op id="far_last_0" operation_key="far_monitor_0" operation="monitor" transition-key="68:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:7;68:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="68" rc-code="7" op-status="0" interval="0" last-rc-change="1000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
