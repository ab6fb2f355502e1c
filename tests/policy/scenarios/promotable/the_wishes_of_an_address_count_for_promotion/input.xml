<!-- The address may not run on alpha, so beta is promoted although its score is lower. -->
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
      <clone id="db-clone">
        <meta_attributes id="db-clone-meta">
          <nvpair id="db-clone-meta-promotable" name="promotable" value="true"/>
          <nvpair id="db-clone-meta-promoted-max" name="promoted-max" value="1"/>
        </meta_attributes>
        <primitive id="db" class="ocf" provider="test" type="Agent">
          <operations>
            <op id="db-monitor-0" name="monitor" interval="11s"/>
            <op id="db-monitor-1" name="monitor" interval="10s" role="Promoted"/>
          </operations>
        </primitive>
      </clone>
      <primitive id="ip" class="ocf" provider="test" type="Agent"/>
    </resources>
    <constraints>
      <rsc_colocation id="c" rsc="ip" with-rsc="db-clone" with-rsc-role="Promoted" score="INFINITY"/>
      <rsc_location id="not" rsc="ip" node="alpha" score="-INFINITY"/>
    </constraints>
  </configuration>
  <status>
    <node_state id="alpha" uname="alpha" in_ccm="true" crmd="online" join="member" expected="member">
      <transient_attributes id="alpha">
        <instance_attributes id="t-alpha">
          <nvpair id="t-alpha-master-db" name="master-db" value="10"/>
        </instance_attributes>
      </transient_attributes>
      <lrm id="alpha">
        <lrm_resources>
          <lrm_resource id="db" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="db_start_0" operation_key="db_start_0" operation="start" transition-key="1:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:0;1:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="1" rc-code="0" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="db_monitor_11000" operation_key="db_monitor_11000" operation="monitor" transition-key="2:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:0;2:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="2" rc-code="0" op-status="0" interval="11000" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="ip" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="ip_monitor_0" operation_key="ip_monitor_0" operation="monitor" transition-key="3:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:7;3:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="3" rc-code="7" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="beta" uname="beta" in_ccm="true" crmd="online" join="member" expected="member">
      <transient_attributes id="beta">
        <instance_attributes id="t-beta">
          <nvpair id="t-beta-master-db" name="master-db" value="5"/>
        </instance_attributes>
      </transient_attributes>
      <lrm id="beta">
        <lrm_resources>
          <lrm_resource id="db" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="db_start_0" operation_key="db_start_0" operation="start" transition-key="4:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:0;4:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="4" rc-code="0" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="db_monitor_11000" operation_key="db_monitor_11000" operation="monitor" transition-key="5:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:0;5:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="5" rc-code="0" op-status="0" interval="11000" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="ip" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="ip_monitor_0" operation_key="ip_monitor_0" operation="monitor" transition-key="6:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:7;6:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="6" rc-code="7" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
