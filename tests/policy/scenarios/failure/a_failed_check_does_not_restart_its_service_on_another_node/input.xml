<!-- The check could not stop on beta, and its service has moved to alpha since. -->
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
      <primitive id="web" class="ocf" provider="test" type="Agent">
        <meta_attributes id="web-meta">
          <nvpair id="web-meta-resource-stickiness" name="resource-stickiness" value="10"/>
        </meta_attributes>
      </primitive>
      <primitive id="check" class="ocf" provider="systole" type="url">
        <meta_attributes id="check-meta">
          <nvpair id="check-meta-container" name="container" value="web"/>
        </meta_attributes>
        <operations>
          <op id="check-monitor-0" name="monitor" interval="10s"/>
        </operations>
      </primitive>
    </resources>
    <constraints>
    </constraints>
  </configuration>
  <status>
    <node_state id="alpha" uname="alpha" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="alpha">
        <lrm_resources>
          <lrm_resource id="web" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="web_start_0" operation_key="web_start_0" operation="start" transition-key="1:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:0;1:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="6" rc-code="0" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="check" class="ocf" provider="systole" type="url">
            <lrm_rsc_op id="check_monitor_0" operation_key="check_monitor_0" operation="monitor" transition-key="5:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:7;5:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="5" rc-code="7" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="beta" uname="beta" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="beta">
        <lrm_resources>
          <lrm_resource id="web" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="web_monitor_0" operation_key="web_monitor_0" operation="monitor" transition-key="4:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:7;4:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="4" rc-code="7" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="check" class="ocf" provider="systole" type="url">
            <lrm_rsc_op id="check_last_failure_0" operation_key="check_stop_0" operation="stop" transition-key="3:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="2:1;3:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="3" rc-code="1" op-status="2" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
