<!-- The stop on alpha has replaced the entry of the failed start, but not its fail count. -->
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
      <clone id="db-clone">
        <meta_attributes id="db-clone-meta">
          <nvpair id="db-clone-promotable" name="promotable" value="true"/>
        </meta_attributes>
        <primitive id="db" class="ocf" provider="test" type="Agent"/>
      </clone>
    </resources>
    <constraints/>
  </configuration>
  <status>
    <node_state id="alpha" uname="alpha" in_ccm="true" crmd="online" join="member" expected="member">
      <transient_attributes id="alpha">
        <instance_attributes id="status-alpha">
          <nvpair id="alpha-score" name="master-db" value="5"/>
          <nvpair id="alpha-start" name="fail-count-db#start_0" value="INFINITY"/>
          <nvpair id="alpha-stop" name="fail-count-db#stop_0" value="INFINITY"/>
        </instance_attributes>
      </transient_attributes>
      <lrm id="alpha">
        <lrm_resources>
          <lrm_resource id="db" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="db_stop_0" operation_key="db_stop_0" operation="stop" transition-key="1:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:1;1:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="1" rc-code="1" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="beta" uname="beta" in_ccm="true" crmd="online" join="member" expected="member">
      <transient_attributes id="beta">
        <instance_attributes id="status-beta">
          <nvpair id="beta-score" name="master-db" value="10"/>
        </instance_attributes>
      </transient_attributes>
      <lrm id="beta">
        <lrm_resources>
          <lrm_resource id="db" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="db_start_0" operation_key="db_start_0" operation="start" transition-key="2:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:0;2:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="2" rc-code="0" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
