<!-- Another DC ordered the stop on beta during the migrate_to, so nobody knows which ended first. -->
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
      <primitive id="vm" class="ocf" provider="test" type="Agent">
        <meta_attributes id="vm-meta">
          <nvpair id="vm-meta-allow-migrate" name="allow-migrate" value="true"/>
          <nvpair id="vm-meta-multiple-active" name="multiple-active" value="stop_unexpected"/>
        </meta_attributes>
      </primitive>
    </resources>
    <constraints>
      <rsc_location id="l" rsc="vm" node="beta" score="100"/>
    </constraints>
  </configuration>
  <status>
    <node_state id="alpha" uname="alpha" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="alpha">
        <lrm_resources>
          <lrm_resource id="vm" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="vm_last_0" operation_key="vm_start_0" operation="start" transition-key="1:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:0;1:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="1" rc-code="0" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="10;1:1:0000abcd"/>
            <lrm_rsc_op id="vm_migrate_to_0" operation_key="vm_migrate_to_0" operation="migrate_to" transition-key="2:2:0:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:0;2:2:0:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="2" rc-code="0" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="30;2:2:0000abcd" migrate_source="alpha" migrate_target="beta"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="beta" uname="beta" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="beta">
        <lrm_resources>
          <lrm_resource id="vm" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="vm_last_0" operation_key="vm_stop_0" operation="stop" transition-key="3:1:0:0a1b2c3d-0000-4000-8000-00000000ef01" transition-magic="0:0;3:1:0:0a1b2c3d-0000-4000-8000-00000000ef01" call-id="3" rc-code="0" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" stream-position="20;3:1:0000ef01"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
