<!-- The worker has crashed once. -->
<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0" have-quorum="1" crm_feature_set="3.16.1" dc-uuid="alpha">
  <configuration>
    <crm_config>
      <cluster_property_set id="options"><nvpair id="fencing" name="stonith-enabled" value="false"/></cluster_property_set>
    </crm_config>
    <nodes>
      <node id="alpha" uname="alpha"/>
      <node id="beta" uname="beta"/>
    </nodes>
    <resources>
      <group id="shop">
        <meta_attributes id="shop-meta">
          <nvpair id="shop-stickiness" name="resource-stickiness" value="100"/>
          <nvpair id="shop-threshold" name="migration-threshold" value="3"/>
          <nvpair id="shop-policy" name="failure-policy" value="pacemaker"/>
        </meta_attributes>
        <primitive id="disk" class="ocf" provider="test" type="Agent"/>
        <primitive id="db" class="systemd" type="db">
          <meta_attributes id="db-meta"><nvpair id="db-alone" name="fails-alone" value="true"/></meta_attributes>
        </primitive>
        <primitive id="worker" class="systemd" type="worker">
          <meta_attributes id="worker-meta"><nvpair id="worker-alone" name="fails-alone" value="true"/></meta_attributes>
        </primitive>
        <primitive id="web" class="systemd" type="web"/>
      </group>
    </resources>
    <constraints/>
  </configuration>
  <status>
    <node_state id="alpha" uname="alpha" in_ccm="true" crmd="online" join="member" expected="member">
      <transient_attributes id="alpha">
        <instance_attributes id="status-alpha">
          <nvpair id="alpha-count" name="fail-count-worker#monitor_10000" value="1"/>
        </instance_attributes>
      </transient_attributes>
      <lrm id="alpha">
        <lrm_resources>
          <lrm_resource id="disk" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="disk_start_0" operation_key="disk_start_0" operation="start" transition-key="1:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:0;1:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="1" rc-code="0" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="db" class="systemd" type="db">
            <lrm_rsc_op id="db_start_0" operation_key="db_start_0" operation="start" transition-key="2:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:0;2:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="2" rc-code="0" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="worker" class="systemd" type="worker">
            <lrm_rsc_op id="worker_start_0" operation_key="worker_start_0" operation="start" transition-key="3:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:0;3:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="3" rc-code="0" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="worker_last_failure_0" operation_key="worker_monitor_10000" operation="monitor" transition-key="20:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:7;20:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="20" rc-code="7" op-status="0" interval="10000"/>
          </lrm_resource>
          <lrm_resource id="web" class="systemd" type="web">
            <lrm_rsc_op id="web_start_0" operation_key="web_start_0" operation="start" transition-key="4:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:0;4:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="4" rc-code="0" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="beta" uname="beta" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="beta">
        <lrm_resources>
          <lrm_resource id="disk" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="disk_monitor_0" operation_key="disk_monitor_0" operation="monitor" transition-key="1:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:7;1:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="1" rc-code="7" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="db" class="systemd" type="db">
            <lrm_rsc_op id="db_monitor_0" operation_key="db_monitor_0" operation="monitor" transition-key="2:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:7;2:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="2" rc-code="7" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="worker" class="systemd" type="worker">
            <lrm_rsc_op id="worker_monitor_0" operation_key="worker_monitor_0" operation="monitor" transition-key="3:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:7;3:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="3" rc-code="7" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="web" class="systemd" type="web">
            <lrm_rsc_op id="web_monitor_0" operation_key="web_monitor_0" operation="monitor" transition-key="4:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:7;4:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="4" rc-code="7" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
