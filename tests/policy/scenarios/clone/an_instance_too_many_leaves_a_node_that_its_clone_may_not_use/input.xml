<!-- A part of a cloned group was found inside of a bundle, where the clone may not run. The clone has its one instance elsewhere. -->
<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0" have-quorum="1" crm_feature_set="3.16.1" dc-uuid="alpha">
  <configuration>
    <crm_config>
      <cluster_property_set id="options">
        <nvpair id="options-stonith-enabled" name="stonith-enabled" value="false"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="alpha" uname="alpha"/>
      <node id="beta" uname="beta"/>
    </nodes>
    <resources>
      <bundle id="web">
        <docker image="image" replicas="1"/>
        <network control-port="3121"/>
        <primitive id="http" class="ocf" provider="test" type="Agent"/>
      </bundle>
      <clone id="pool">
        <meta_attributes id="pool-meta">
          <nvpair id="pool-clone-max" name="clone-max" value="1"/>
        </meta_attributes>
        <group id="pair">
          <primitive id="left" class="ocf" provider="test" type="Agent"/>
          <primitive id="right" class="ocf" provider="test" type="Agent"/>
        </group>
      </clone>
    </resources>
    <constraints></constraints>
  </configuration>
  <status>
    <node_state id="alpha" uname="alpha" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="alpha">
        <lrm_resources>
          <lrm_resource id="web-docker-0" class="ocf" provider="heartbeat" type="docker">
            <lrm_rsc_op id="web-docker-0_last_0" operation_key="web-docker-0_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:1:7:00000000-0000-0000-0000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-0000-0000-000000000000" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1700000000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="left" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="left_last_0" operation_key="left_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:1:0:00000000-0000-0000-0000-000000000000" transition-magic="0:0;2:1:0:00000000-0000-0000-0000-000000000000" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1700000000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="right" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="right_last_0" operation_key="right_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:1:0:00000000-0000-0000-0000-000000000000" transition-magic="0:0;2:1:0:00000000-0000-0000-0000-000000000000" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1700000000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="beta" uname="beta" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="beta">
        <lrm_resources>
          <lrm_resource id="web-docker-0" class="ocf" provider="heartbeat" type="docker">
            <lrm_rsc_op id="web-docker-0_last_0" operation_key="web-docker-0_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:1:0:00000000-0000-0000-0000-000000000000" transition-magic="0:0;2:1:0:00000000-0000-0000-0000-000000000000" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1700000000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="web-0" class="ocf" provider="pacemaker" type="remote">
            <lrm_rsc_op id="web-0_last_0" operation_key="web-0_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:1:0:00000000-0000-0000-0000-000000000000" transition-magic="0:0;2:1:0:00000000-0000-0000-0000-000000000000" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1700000000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="left" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="left_last_0" operation_key="left_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:1:7:00000000-0000-0000-0000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-0000-0000-000000000000" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1700000000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="right" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="right_last_0" operation_key="right_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:1:7:00000000-0000-0000-0000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-0000-0000-000000000000" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1700000000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="web-0" uname="web-0" remote_node="true">
      <lrm id="web-0">
        <lrm_resources>
          <lrm_resource id="http" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="http_last_0" operation_key="http_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:1:0:00000000-0000-0000-0000-000000000000" transition-magic="0:0;2:1:0:00000000-0000-0000-0000-000000000000" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1700000000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="left" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="left_last_0" operation_key="left_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:1:0:00000000-0000-0000-0000-000000000000" transition-magic="0:0;2:1:0:00000000-0000-0000-0000-000000000000" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1700000000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
