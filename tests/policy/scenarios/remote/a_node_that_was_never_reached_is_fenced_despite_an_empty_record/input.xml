<!-- A probe that could not be sent has left a record without operations. -->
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
    </constraints>
  </configuration>
  <status>
    <node_state id="alpha" uname="alpha" in_ccm="true" crmd="online" join="member" expected="member">
      <transient_attributes id="alpha">
        <instance_attributes id="talpha">
          <nvpair id="falpha" name="fail-count-far#start_0" value="INFINITY"/>
        </instance_attributes>
      </transient_attributes>
      <lrm id="alpha">
        <lrm_resources>
          <lrm_resource id="power" class="stonith" type="fence_test">
            <lrm_rsc_op id="power_last_0" operation_key="power_start_0" operation="start" transition-key="106:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:0;106:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="106" rc-code="0" op-status="0" interval="0" last-rc-change="1000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="copy" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="copy_last_0" operation_key="copy_monitor_0" operation="monitor" transition-key="107:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:7;107:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="107" rc-code="7" op-status="0" interval="0" last-rc-change="1000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="ip" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="ip_last_0" operation_key="ip_monitor_0" operation="monitor" transition-key="108:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:7;108:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="108" rc-code="7" op-status="0" interval="0" last-rc-change="1000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="far" class="ocf" provider="pacemaker" type="remote">
            <lrm_rsc_op id="far_last_failure_0" operation_key="far_start_0" operation="start" transition-key="109:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:1;109:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="109" rc-code="1" op-status="0" interval="0" last-rc-change="1000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="far_last_0" operation_key="far_stop_0" operation="stop" transition-key="110:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:0;110:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="110" rc-code="0" op-status="0" interval="0" last-rc-change="1000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="beta" uname="beta" in_ccm="true" crmd="online" join="member" expected="member">
      <transient_attributes id="beta">
        <instance_attributes id="tbeta">
          <nvpair id="fbeta" name="fail-count-far#start_0" value="INFINITY"/>
        </instance_attributes>
      </transient_attributes>
      <lrm id="beta">
        <lrm_resources>
          <lrm_resource id="power" class="stonith" type="fence_test">
            <lrm_rsc_op id="power_last_0" operation_key="power_monitor_0" operation="monitor" transition-key="111:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:7;111:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="111" rc-code="7" op-status="0" interval="0" last-rc-change="1000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="copy" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="copy_last_0" operation_key="copy_monitor_0" operation="monitor" transition-key="112:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:7;112:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="112" rc-code="7" op-status="0" interval="0" last-rc-change="1000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="ip" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="ip_last_0" operation_key="ip_monitor_0" operation="monitor" transition-key="113:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:7;113:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="113" rc-code="7" op-status="0" interval="0" last-rc-change="1000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="far" class="ocf" provider="pacemaker" type="remote">
            <lrm_rsc_op id="far_last_failure_0" operation_key="far_start_0" operation="start" transition-key="114:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:1;114:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="114" rc-code="1" op-status="0" interval="0" last-rc-change="1000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="far_last_0" operation_key="far_stop_0" operation="stop" transition-key="115:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:0;115:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="115" rc-code="0" op-status="0" interval="0" last-rc-change="1000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="far" uname="far" remote_node="true" in_ccm="false">
      <lrm id="far">
        <lrm_resources>
          <lrm_resource id="copy" class="ocf" provider="test" type="Agent"/>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
