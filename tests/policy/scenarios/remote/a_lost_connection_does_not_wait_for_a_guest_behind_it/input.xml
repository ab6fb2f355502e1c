<!-- The container of a bundle runs on a remote node. The cluster node with both connections, to the remote node and into the container, is lost. The container can be stopped only once the remote node is connected again, and the guest in it counts as fenced only after that stop. -->
<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0" have-quorum="1" crm_feature_set="3.16.1" dc-uuid="alpha">
  <configuration>
    <crm_config>
      <cluster_property_set id="options">
        <nvpair id="options-stonith-enabled" name="stonith-enabled" value="true"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="alpha" uname="alpha"/>
      <node id="beta" uname="beta"/>
    </nodes>
    <resources>
      <primitive id="shooter" class="stonith" type="fence_test"/>
      <primitive id="far" class="ocf" provider="pacemaker" type="remote"/>
      <bundle id="web">
        <docker image="image" replicas="1"/>
        <network control-port="3121"/>
        <primitive id="http" class="ocf" provider="test" type="Agent"/>
      </bundle>
    </resources>
    <constraints>
      <rsc_location id="l" rsc="web" node="far" score="INFINITY"/>
      <rsc_location id="anywhere" rsc="far">
        <rule id="anywhere-rule" score="0">
          <expression id="anywhere-rack" attribute="rack" operation="not_defined"/>
        </rule>
      </rsc_location>
    </constraints>
  </configuration>
  <status>
    <node_state id="alpha" uname="alpha" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="alpha">
        <lrm_resources>
          <lrm_resource id="shooter" class="stonith" type="fence_test">
            <lrm_rsc_op id="shooter_last_0" operation_key="shooter_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:1:0:00000000-0000-0000-0000-000000000000" transition-magic="0:0;2:1:0:00000000-0000-0000-0000-000000000000" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1700000000"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="beta" uname="beta" in_ccm="false" crmd="offline" join="down" expected="member">
      <lrm id="beta">
        <lrm_resources>
          <lrm_resource id="far" class="ocf" provider="pacemaker" type="remote">
            <lrm_rsc_op id="far_last_0" operation_key="far_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:1:0:00000000-0000-0000-0000-000000000000" transition-magic="0:0;2:1:0:00000000-0000-0000-0000-000000000000" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1700000000"/>
          </lrm_resource>
          <lrm_resource id="web-0" class="ocf" provider="pacemaker" type="remote">
            <lrm_rsc_op id="web-0_last_0" operation_key="web-0_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:1:0:00000000-0000-0000-0000-000000000000" transition-magic="0:0;2:1:0:00000000-0000-0000-0000-000000000000" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1700000000"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="far" uname="far" remote_node="true">
      <lrm id="far">
        <lrm_resources>
          <lrm_resource id="web-docker-0" class="ocf" provider="heartbeat" type="docker">
            <lrm_rsc_op id="web-docker-0_last_0" operation_key="web-docker-0_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:1:0:00000000-0000-0000-0000-000000000000" transition-magic="0:0;2:1:0:00000000-0000-0000-0000-000000000000" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1700000000"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="web-0" uname="web-0" remote_node="true">
      <lrm id="web-0">
        <lrm_resources>
          <lrm_resource id="http" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="http_last_0" operation_key="http_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:1:0:00000000-0000-0000-0000-000000000000" transition-magic="0:0;2:1:0:00000000-0000-0000-0000-000000000000" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1700000000"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
