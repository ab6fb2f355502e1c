<!-- The post-notification of the second demotion on alpha is still owed. -->
<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0" have-quorum="1" crm_feature_set="3.16.1" dc-uuid="alpha">
  <configuration>
    <crm_config>
      <cluster_property_set id="option-cluster">
        <nvpair id="option-stonith-enabled" name="stonith-enabled" value="false"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="alpha" uname="alpha"/>
      <node id="beta" uname="beta"/>
    </nodes>
    <resources>
      <clone id="all">
        <meta_attributes id="all-meta">
          <nvpair id="all-promotable" name="promotable" value="true"/>
          <nvpair id="all-notify" name="notify" value="true"/>
        </meta_attributes>
        <primitive id="db" class="ocf" provider="test" type="Agent"/>
      </clone>
    </resources>
    <constraints/>
  </configuration>
  <status>
    <node_state id="alpha" uname="alpha" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="alpha">
        <lrm_resources>
          <lrm_resource id="db" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="db_last_failure_0" operation_key="db_demote_0" operation="demote" transition-key="1:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:7;1:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="1" rc-code="7" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="db_last_0" operation_key="db_demote_0" operation="demote" transition-key="2:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:0;2:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="2" rc-code="0" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="beta" uname="beta" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="beta">
        <lrm_resources>
          <lrm_resource id="db" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="db_start_0" operation_key="db_start_0" operation="start" transition-key="3:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:0;3:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="3" rc-code="0" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <owed_work>
      <owed_action id="db_notify@alpha@db_demote" operation="notify" resource="db" on_node="alpha" cause-resource="db" cause-operation="demote"/>
    </owed_work>
  </status>
</cib>
