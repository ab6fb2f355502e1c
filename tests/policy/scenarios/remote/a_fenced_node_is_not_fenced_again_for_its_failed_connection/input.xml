<!-- far was fenced after its connection had failed. No node can connect it again. -->
<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0" have-quorum="1" crm_feature_set="3.16.1" dc-uuid="alpha">
  <configuration>
    <crm_config/>
    <nodes>
      <node id="alpha" uname="alpha"/>
    </nodes>
    <resources>
      <primitive id="power" class="stonith" type="fence_test"/>
      <primitive id="far" class="ocf" provider="pacemaker" type="remote"/>
    </resources>
    <constraints>
      <rsc_location id="ban" rsc="far" node="alpha" score="-INFINITY"/>
    </constraints>
  </configuration>
  <status>
    <node_state id="alpha" uname="alpha" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="alpha">
        <lrm_resources>
          <lrm_resource id="far" class="ocf" provider="pacemaker" type="remote">
            <lrm_rsc_op id="far_last_0" operation_key="far_asyncmon_0" operation="asyncmon" transition-key="1:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="4:1;1:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="2" rc-code="1" op-status="4" interval="0"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="far" uname="far" remote_node="true" in_ccm="false" node_fenced="1"/>
  </status>
</cib>
