<!-- g2-0 cannot migrate to remote0, so it starts there. The connection migrates in the same plan. -->
<cib validate-with="pacemaker-3.9" crm_feature_set="3.16.1" admin_epoch="0" epoch="1" num_updates="31" have-quorum="1" dc-uuid="1">
  <configuration>
    <crm_config>
      <cluster_property_set id="options">
        <nvpair id="options-stonith-enabled" name="stonith-enabled" value="true"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="n1">
        <instance_attributes id="node-1">
          <nvpair id="node-1-rack" name="rack" value="b"/>
        </instance_attributes>
      </node>
      <node id="2" uname="n2">
        <instance_attributes id="node-2">
          <nvpair id="node-2-rack" name="rack" value="a"/>
        </instance_attributes>
      </node>
    </nodes>
    <resources>
      <primitive id="fencer0" class="stonith" type="fence_test"/>
      <primitive id="remote0" class="ocf" provider="pacemaker" type="remote">
        <instance_attributes id="remote0-parameters">
          <nvpair id="remote0-parameters-reconnect_interval" name="reconnect_interval" value="60s"/>
        </instance_attributes>
        <operations>
          <op id="remote0-monitor-10s" name="monitor" interval="10s"/>
        </operations>
      </primitive>
      <group id="g2">
        <primitive id="g2-0" class="ocf" provider="test" type="Agent">
          <meta_attributes id="g2-0-meta">
            <nvpair id="g2-0-meta-failure-timeout" name="failure-timeout" value="10min"/>
            <nvpair id="g2-0-meta-allow-migrate" name="allow-migrate" value="true"/>
          </meta_attributes>
        </primitive>
      </group>
    </resources>
    <constraints>
      </constraints>
  </configuration>
  <status>
    <node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="1">
        <lrm_resources>
          <lrm_resource id="fencer0" class="stonith" type="fence_test">
            <lrm_rsc_op id="fencer0_last_0" operation_key="fencer0_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:7;1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" on_node="n1" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1700000001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="remote0" class="ocf" provider="pacemaker" type="remote">
            <lrm_rsc_op id="remote0_last_0" operation_key="remote0_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" on_node="n1" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1700000001" op-digest="1dbaa1569a09b2a43b8d2b8037a48749"/>
            <lrm_rsc_op id="remote0_monitor_10000" operation_key="remote0_monitor_10000" operation="monitor" crm_feature_set="3.16.1" transition-key="3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" on_node="n1" call-id="3" rc-code="0" op-status="0" interval="10000" last-rc-change="1700000001" op-digest="0b4045e691d7153f568c11616d5ccedd"/>
          </lrm_resource>
          <lrm_resource id="g2-0" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="g2-0_last_0" operation_key="g2-0_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" on_node="n1" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1700000001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
      <transient_attributes id="1">
        <instance_attributes id="status-1">
          <nvpair id="status-1-standby" name="standby" value="true"/>
        </instance_attributes>
      </transient_attributes>
    </node_state>
    <node_state id="2" uname="n2" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="2">
        <lrm_resources>
          <lrm_resource id="fencer0" class="stonith" type="fence_test">
            <lrm_rsc_op id="fencer0_last_0" operation_key="fencer0_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" on_node="n2" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1700000001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="remote0" class="ocf" provider="pacemaker" type="remote">
            <lrm_rsc_op id="remote0_last_0" operation_key="remote0_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:7;1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" on_node="n2" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1700000001" op-digest="1dbaa1569a09b2a43b8d2b8037a48749"/>
          </lrm_resource>
          <lrm_resource id="g2-0" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="g2-0_last_0" operation_key="g2-0_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:7;1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" on_node="n2" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1700000001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="g2-0_last_failure_0" operation_key="g2-0_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:7;1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" on_node="n2" call-id="935" rc-code="8" op-status="4" interval="0" last-rc-change="1700000001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
      <transient_attributes id="2">
        <instance_attributes id="status-2">
          <nvpair id="status-2-fail-count-g2-0.monitor_0" name="fail-count-g2-0#monitor_0" value="3"/>
          <nvpair id="status-2-last-failure-g2-0.monitor_0" name="last-failure-g2-0#monitor_0" value="1699999990"/>
        </instance_attributes>
      </transient_attributes>
    </node_state>
    <node_state id="remote0" uname="remote0" crmd="offline" join="down" in_ccm="false">
      <lrm id="remote0">
        <lrm_resources>
          <lrm_resource id="g2-0" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="g2-0_last_0" operation_key="g2-0_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:7;1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" on_node="remote0" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1700000001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
