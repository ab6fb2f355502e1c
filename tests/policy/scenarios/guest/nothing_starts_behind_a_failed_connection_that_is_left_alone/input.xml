<!-- The connection into a bundle was found failed on another node, and is left alone with the node in maintenance that it runs on: the guest stays offline, and nothing can start there. -->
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
        <network ip-range-start="10.0.0.10" control-port="3121"/>
        <primitive id="http" class="ocf" provider="test" type="Agent"/>
      </bundle>
    </resources>
    <constraints></constraints>
  </configuration>
  <status>
    <node_state id="alpha" uname="alpha" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="alpha">
        <lrm_resources>
          <lrm_resource id="web-ip-10.0.0.10" class="ocf" provider="heartbeat" type="IPaddr2">
            <lrm_rsc_op id="web-ip-10.0.0.10_last_0" operation_key="web-ip-10.0.0.10_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:1:0:00000000-0000-0000-0000-000000000000" transition-magic="0:0;2:1:0:00000000-0000-0000-0000-000000000000" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1700000000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="web-docker-0" class="ocf" provider="heartbeat" type="docker">
            <lrm_rsc_op id="web-docker-0_last_0" operation_key="web-docker-0_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:1:0:00000000-0000-0000-0000-000000000000" transition-magic="0:0;2:1:0:00000000-0000-0000-0000-000000000000" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1700000000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="web-0" class="ocf" provider="pacemaker" type="remote">
            <lrm_rsc_op id="web-0_last_0" operation_key="web-0_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:1:0:00000000-0000-0000-0000-000000000000" transition-magic="0:0;2:1:0:00000000-0000-0000-0000-000000000000" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1700000000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
      <transient_attributes id="alpha">
        <instance_attributes id="status-alpha">
          <nvpair id="status-alpha-maintenance" name="maintenance" value="true"/>
        </instance_attributes>
      </transient_attributes>
    </node_state>
    <node_state id="beta" uname="beta" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="beta">
        <lrm_resources>
          <lrm_resource id="web-ip-10.0.0.10" class="ocf" provider="heartbeat" type="IPaddr2">
            <lrm_rsc_op id="web-ip-10.0.0.10_last_0" operation_key="web-ip-10.0.0.10_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:1:7:00000000-0000-0000-0000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-0000-0000-000000000000" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1700000000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="web-docker-0" class="ocf" provider="heartbeat" type="docker">
            <lrm_rsc_op id="web-docker-0_last_0" operation_key="web-docker-0_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:1:7:00000000-0000-0000-0000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-0000-0000-000000000000" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1700000000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="web-0" class="ocf" provider="pacemaker" type="remote">
            <lrm_rsc_op id="web-0_last_0" operation_key="web-0_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:1:7:00000000-0000-0000-0000-000000000000" transition-magic="0:9;1:1:7:00000000-0000-0000-0000-000000000000" call-id="1" rc-code="9" op-status="0" interval="0" last-rc-change="1700000000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
