<!-- Instance 0 is blocked on both nodes, so neither has room for instance 1. -->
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
      <clone id="pool">
        <meta_attributes id="pool-meta">
          <nvpair id="pool-unique" name="globally-unique" value="true"/>
          <nvpair id="pool-node-max" name="clone-node-max" value="1"/>
        </meta_attributes>
        <group id="pair">
          <primitive id="ip" class="ocf" provider="test" type="Agent"/>
          <primitive id="web" class="ocf" provider="test" type="Agent">
            <meta_attributes id="web-meta">
              <nvpair id="web-meta-multiple-active" name="multiple-active" value="block"/>
            </meta_attributes>
          </primitive>
        </group>
      </clone>
    </resources>
    <constraints/>
  </configuration>
  <status>
    <node_state id="alpha" uname="alpha" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="alpha">
        <lrm_resources>
          <lrm_resource id="ip:0" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="ip:0_start_0" operation_key="ip:0_start_0" operation="start" transition-key="1:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:0;1:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="1" rc-code="0" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="web:0" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="web:0_start_0" operation_key="web:0_start_0" operation="start" transition-key="2:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:0;2:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="2" rc-code="0" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="beta" uname="beta" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="beta">
        <lrm_resources>
          <lrm_resource id="web:0" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="web:0_start_0" operation_key="web:0_start_0" operation="start" transition-key="3:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:0;3:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="3" rc-code="0" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
