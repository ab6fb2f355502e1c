<!-- The connection has failed on a second node. job runs twice and is blocked, so it gets no stop on far. -->
<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0" have-quorum="1" crm_feature_set="3.16.1" dc-uuid="alpha">
  <configuration>
    <crm_config/>
    <nodes>
      <node id="alpha" uname="alpha"/>
      <node id="beta" uname="beta"/>
    </nodes>
    <resources>
      <primitive id="power" class="stonith" type="fence_test"/>
      <primitive id="far" class="ocf" provider="pacemaker" type="remote"/>
      <primitive id="job" class="ocf" provider="pacemaker" type="Dummy">
        <meta_attributes id="job-meta">
          <nvpair id="job-block" name="multiple-active" value="block"/>
        </meta_attributes>
      </primitive>
    </resources>
    <constraints/>
  </configuration>
  <status>
    <node_state id="alpha" uname="alpha" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="alpha">
        <lrm_resources>
          <lrm_resource id="far" class="ocf" provider="pacemaker" type="remote">
            <lrm_rsc_op id="far_last_0" operation_key="far_start_0" operation="start" transition-key="1:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:0;1:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="2" rc-code="0" op-status="0" interval="0"/>
          </lrm_resource>
          <lrm_resource id="job" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="job_last_0" operation_key="job_start_0" operation="start" transition-key="1:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:0;1:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="2" rc-code="0" op-status="0" interval="0"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="beta" uname="beta" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="beta">
        <lrm_resources>
          <lrm_resource id="far" class="ocf" provider="pacemaker" type="remote">
            <lrm_rsc_op id="far_last_0" operation_key="far_monitor_0" operation="monitor" transition-key="1:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="4:1;1:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="2" rc-code="1" op-status="4" interval="0"/>
          </lrm_resource>
          <lrm_resource id="job" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="job_last_0" operation_key="job_monitor_0" operation="monitor" transition-key="1:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:7;1:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="2" rc-code="7" op-status="0" interval="0"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="far" uname="far" remote_node="true" in_ccm="true">
      <lrm id="far">
        <lrm_resources>
          <lrm_resource id="job" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="job_last_0" operation_key="job_start_0" operation="start" transition-key="1:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:0;1:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="2" rc-code="0" op-status="0" interval="0"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
