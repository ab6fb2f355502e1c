<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" epoch="7" num_updates="0" admin_epoch="0" have-quorum="1" dc-uuid="1">
  <configuration>
    <crm_config>
      <cluster_property_set id="o">
        <nvpair id="o1" name="stonith-enabled" value="false"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="n1">
        <instance_attributes id="i1">
          <nvpair id="s1" name="standby" value="on"/>
        </instance_attributes>
      </node>
    </nodes>
    <resources>
      <clone id="c">
        <meta_attributes id="c-m">
          <nvpair id="c-promotable" name="promotable" value="true"/>
        </meta_attributes>
        <primitive id="a" class="ocf" provider="sim" type="S">
          <meta_attributes id="a-m"/>
        </primitive>
      </clone>
      <primitive id="d" class="ocf" provider="sim" type="S">
        <meta_attributes id="d-m"/>
      </primitive>
      <primitive id="fz" class="ocf" provider="sim" type="S">
        <meta_attributes id="fz-m"/>
      </primitive>
    </resources>
    <constraints>
      <rsc_order id="o-c-d" first="c" then="d" first-action="promote" then-action="start"/>
      <rsc_order id="o-c-fz" first="c" then="fz" first-action="promote" then-action="start"/>
      <rsc_ticket id="tk" rsc="fz" ticket="t" loss-policy="freeze"/>
    </constraints>
  </configuration>
  <status>
    <node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="1">
        <lrm_resources>
          <lrm_resource id="a" class="ocf" provider="sim" type="S">
            <lrm_rsc_op id="a_last_0" operation_key="a_promote_0" operation="promote" transition-key="1:1:0:x" transition-magic="0:0;1:1:0:x" on_node="n1" call-id="5" rc-code="0" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="d" class="ocf" provider="sim" type="S">
            <lrm_rsc_op id="d_last_0" operation_key="d_start_0" operation="start" transition-key="1:1:0:x" transition-magic="0:0;1:1:0:x" on_node="n1" call-id="5" rc-code="0" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="fz" class="ocf" provider="sim" type="S">
            <lrm_rsc_op id="fz_last_0" operation_key="fz_start_0" operation="start" transition-key="1:1:0:x" transition-magic="0:0;1:1:0:x" on_node="n1" call-id="5" rc-code="0" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <tickets>
      <ticket_state id="t" granted="false"/>
    </tickets>
  </status>
</cib>
